# Run by cpack when all files of a package are in place: moves and compresses what Debian's policy
# wants elsewhere, or in another form, than `cmake --install` leaves it.

cmake_policy(VERSION 4.4)
if(NOT CPACK_GENERATOR STREQUAL "DEB")
  return()
endif()
# Without it cpack makes a package that depends on nothing, and that fails where it is installed.
find_program(shlibdeps dpkg-shlibdeps)
if(NOT shlibdeps)
  message(FATAL_ERROR "A package for Debian needs dpkg-shlibdeps, which was not found. Install it "
                      "(apt-get install dpkg-dev), or make an archive: cpack -G TGZ")
endif()

set(share "${CPACK_TEMPORARY_INSTALL_DIRECTORY}/usr/share")
set(documents "${share}/doc/raftlab")

file(MAKE_DIRECTORY "${share}/zsh/vendor-completions")
file(RENAME "${share}/zsh/site-functions/_raftlab" "${share}/zsh/vendor-completions/_raftlab")
file(REMOVE_RECURSE "${share}/zsh/site-functions")

if(EXISTS "${share}/raftlab/raftlab.conf")
  set(settings "${CPACK_TEMPORARY_INSTALL_DIRECTORY}/etc/raftlab")
  file(MAKE_DIRECTORY "${settings}/secrets")
  file(RENAME "${share}/raftlab/raftlab.conf" "${settings}/raftlab.conf")
  # Whatever the umask is.
  file(CHMOD "${settings}/.." "${settings}" PERMISSIONS OWNER_READ OWNER_WRITE OWNER_EXECUTE
       GROUP_READ GROUP_EXECUTE WORLD_READ WORLD_EXECUTE)
  # systemd reads the secrets as root, so nobody else needs them, whatever their own modes are.
  file(CHMOD "${settings}/secrets" PERMISSIONS OWNER_READ OWNER_WRITE OWNER_EXECUTE)
endif()

# as_field(<variable> <text>): as the lines of a field of the copyright file.
function(as_field variable text)
  string(REGEX REPLACE "\n\n" "\n.\n" text "${text}")
  string(REGEX REPLACE "\n(.)" "\n \\1" text "${text}")
  set(${variable} " ${text}" PARENT_SCOPE)
endfunction()

file(READ "${documents}/LICENSE" license)
string(REGEX MATCH "Copyright \\(c\\) ([^\n]+)\n\n(.*)" matched "${license}")
set(holders "${CMAKE_MATCH_1}")
as_field(text "${CMAKE_MATCH_2}")
file(READ "${documents}/NOTICE" notices)
as_field(notices "${notices}")
file(WRITE "${documents}/copyright"
"Format: https://www.debian.org/doc/packaging-manuals/copyright-format/1.0/
Upstream-Name: Raftlab
Comment:
${notices}
Files: *
Copyright: ${holders}
License: Expat
${text}
Files: src/laboratory/spec/*
Copyright: 2014 Diego Ongaro
 ${holders}
License: CC-BY-4.0
 A port of raft.tla, under the Creative Commons Attribution 4.0 International
 License: https://creativecommons.org/licenses/by/4.0/legalcode
")
file(REMOVE "${documents}/LICENSE")

# SOURCE_DATE_EPOCH, if it is set, is the date.
string(TIMESTAMP date "%a, %d %b %Y %H:%M:%S +0000" UTC)
file(RENAME "${documents}/CHANGELOG.md" "${documents}/changelog")
file(WRITE "${documents}/changelog.Debian"
"raftlab (${CPACK_PACKAGE_VERSION}-${CPACK_DEBIAN_PACKAGE_RELEASE}) unstable; urgency=medium

  * Package version ${CPACK_PACKAGE_VERSION}; changelog.gz lists its changes.

 -- ${CPACK_PACKAGE_CONTACT}  ${date}
")
file(GLOB manuals "${share}/man/man1/*.1")
execute_process(
  COMMAND gzip -9nf "${documents}/changelog" "${documents}/changelog.Debian" ${manuals}
  COMMAND_ERROR_IS_FATAL ANY)
