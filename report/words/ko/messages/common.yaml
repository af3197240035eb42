# Korean by message ID. A translation may reorder the arguments with %[2]s; `make untranslated` lists what is missing.
"%s and %s": "%s, %s"
"%s and %d more": "%s 외 %d개"
"%s s": "%s초"
"%d s": "%d초"
"%d min": "%d분"
"%d h": "%d시간"
"%d days": "%d일"
