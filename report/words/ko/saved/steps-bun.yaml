# The steps of the BUN rules.
"Run coldplane collect on the node to collect everything at once.": "모든 것을 한 번에 수집하려면 노드에서 coldplane collect를 실행하십시오."
"If the incident began earlier, export these journals and add the result as journal/units.export.": "장애가 더 일찍 시작되었다면 이 저널을 내보내 journal/units.export로 추가하십시오."
