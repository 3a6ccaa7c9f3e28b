# FOLDER: unpacks the input, which is from pack-folder.sh.
mkdir -p "${1%/*}" && umask 077 && mkdir -p "$1" && base64 -d | tar -C "$1" -xf - && find "$1" -exec sync -d {} + || exit
