# Korean for the changes before an unexplained failure, keyed by the English format.
"%s before": "%s 전"
"Suspects: the last changes before the failure (they may be unrelated)": "의심 항목: 장애 직전의 변경 사항 (장애와 무관할 수 있음)"
"as it began": "장애 시작 무렵"
