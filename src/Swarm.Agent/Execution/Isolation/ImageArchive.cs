namespace Swarm.Agent.Execution.Isolation;

/// <summary>Tells the archive of an image from that of a root file system, on any host with a shell.</summary>
internal static class ImageArchive
{
    /// <summary>
    /// The shell function <c>format_of FILE</c>. It prints <c>docker-archive</c>, <c>oci-archive</c>, <c>rootfs</c>,
    /// or nothing if tar cannot read the file. With it come <c>compressor_of FILE</c>, which prints the installed
    /// program for a compressed file or fails, and <c>decompress LINK</c>, which replaces a link to such a file by the
    /// plain content or prints why it cannot.
    /// </summary>
    internal const string Function = """
        format_of() {
          members=$(tar -tf "$1" 2>/dev/null) || return 0
          member() { printf '%s\n' "$members" | grep -xE "(\./)?$1" | head -n 1; }

          # A root file system may have a manifest.json of its own.
          manifest=$(member 'manifest\.json')
          if [ "$manifest" ] && tar -xOf "$1" "$manifest" | grep -qi '"Layers"'; then echo docker-archive
          elif [ "$(member oci-layout)" ]; then echo oci-archive
          else echo rootfs
          fi
        }
        compressor_of() {
          case $(od -An -N4 -tx1 "$1" 2>/dev/null | tr -d ' ') in
            1f8b*) tool=gzip ;; 425a68*) tool=bzip2 ;; fd377a58) tool=xz ;; 28b52ffd) tool=zstd ;; *) return 1 ;;
          esac
          command -v "$tool"
        }
        decompress() {
          tool=$(compressor_of "$1") || return 0
          said=$("$tool" -dc 2>&1 <"$1" >"$1.plain") && mv -f "$1.plain" "$1" ||
            { echo "its image cannot be decompressed: $said; free some space, or use a plain archive"; return 1; }
        }
        """;
}
