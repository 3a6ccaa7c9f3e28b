# FOLDER: replaces it by the archive in the input, once that is whole.
folder=$1
set -- "$folder.new"
. ./unpack-folder.sh
rm -rf "$folder" && mv -T "$1" "$folder"
