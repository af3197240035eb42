# The results of collect --probe.
"%s returned HTTP %d in %d ms": "%s이(가) HTTP %d(으)로 응답했습니다(%d ms)"
"%s did not respond (%s)": "%s이(가) 응답하지 않았습니다(%s)"
"probed URLs that serve: %d of %d": "정상 응답한 URL: %d/%d"
