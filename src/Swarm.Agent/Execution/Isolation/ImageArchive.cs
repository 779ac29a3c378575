namespace Swarm.Agent.Execution.Isolation;

/// <summary>Tells the archive of an image from that of a root file system, on any host with a shell.</summary>
internal static class ImageArchive
{
    /// <summary>
    /// The shell function <c>format_of FILE</c>. It prints <c>docker-archive</c>, <c>oci-archive</c>, <c>rootfs</c>,
    /// or nothing if tar cannot read the file.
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
        """;
}
