# FILE SETTING: writes a drop-in of a service.
. ../../../system/ssh/replace-file.sh
text="[Service]
$2
"
printf %s "$text" | replace_file "$1" 644 ${#text} && systemctl daemon-reload
