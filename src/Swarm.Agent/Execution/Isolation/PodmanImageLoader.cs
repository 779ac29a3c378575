namespace Swarm.Agent.Execution.Isolation;

/// <summary>Loads an image into podman, on the agent's host or on a batch job's node.</summary>
internal static class PodmanImageLoader
{
    /// <summary>The image name prefix reserved for agents.</summary>
    internal const string Repository = "localhost/swarm";

    /// <summary>Shell lines that print a refusal and exit if their arguments are a command for Docker.</summary>
    /// <remarks>A program named docker may be podman, and a wrapper may translate podman's options.</remarks>
    internal const string RefuseDocker = """
        case $("$@" --version </dev/null 2>/dev/null) in 'Docker version '*)
          case $("$@" run --rm --name swarm --conmon-pidfile /dev/null --help </dev/null 2>&1) in *'unknown flag'*)
            echo "'$1' is Docker, which is not supported; install podman or Apptainer, which run the same images," \
              "and name it in execution.containers"
            exit 1 ;;
          esac ;;
        esac
        """;

    /// <summary>
    /// The shell script. Arguments: the image file, its tag and the runtime command. On failure it prints the reason
    /// and exits nonzero.
    /// </summary>
    internal const string Script = $$"""
        image=$1 tag=$2; shift 2
        command -v "$1" >/dev/null || { echo "there is no '$1' to run containers with; install it"; exit 1; }
        "$@" image exists "$tag" 2>/dev/null && exit
        {{RefuseDocker}}

        # Concurrent jobs wait while one loads, unless another user owns the lock folder.
        lock=/tmp/swarm-images-$(id -u)
        mkdir -m 700 "$lock" 2>/dev/null
        [ -O "$lock" ] && exec 9<"$lock" && command -v flock >/dev/null && flock -w 1200 9
        "$@" image exists "$tag" 9<&- && exit

        # Ignore signals until any reserved tag in the archive has been removed.
        trap '' TERM INT

        {{ImageArchive.Function}}

        # Podman 4.3 misreads a gzipped archive.
        load() {
          if tool=$(compressor_of "$image"); then "$tool" -dc <"$image" | "$@" load --quiet
          else "$@" load --quiet --input "$image"
          fi
        }

        # Without subordinate ids a rootless podman cannot give a file to another user. It can then keep them all as
        # the user's own, which is how Apptainer unpacks every image.
        take() {
          verb=$1; shift
          case $verb in load) one() { load "$@"; } ;;
            *) one() { "$@" import --quiet "$image" "$tag"; } ;;
          esac
          said=$(one "$@" 2>&1 9<&-) && return
          case $said in *'insufficient UIDs or GIDs'*) ;; *) return 1 ;; esac
          driver=$("$@" info --format '{{DriverFormat}}' 2>/dev/null 9<&-)
          said=$(one "$@" --storage-opt "$driver.ignore_chown_errors=true" 2>&1 9<&-) && return
          echo "$1 cannot load its image: insufficient UIDs or GIDs for the owners of its files; add the agent's user" \
            "to /etc/subuid and /etc/subgid and run 'podman system migrate', or use Apptainer"
          exit 1
        }

        # Podman lists why each format failed, and warns of much else.
        refuse() {
          why=$(printf '%s\n' "$said" | grep -F " * ${2:-docker-archive}: ") ||
            why=$(printf '%s\n' "$said" | grep -v '^time=')
          echo "$1 cannot load its image: ${why# \* }"
          exit 1
        }

        if ! take load "$@"; then
          format=$(format_of "$image")
          [ "$format" ] || said="it is not a complete archive from 'podman save' or 'tar', or tar is not installed"
          [ "$format" = rootfs ] && take import "$@" && exit
          refuse "$1" "$format"
        fi

        # An archive may hold several images with several names: one per line, after a prefix.
        name= ours=
        while read -r line; do
          case $line in 'Loaded image'*) one=${line##*: } ;; *) continue ;; esac
          case $one in
            # A reserved tag would substitute this image for another.
            {{Repository}}*) "$@" untag "$one" </dev/null >/dev/null 2>&1 9<&-; ours=$one ;;
            *) name=${name:-$one} ;;
          esac
        done <<END
        $said
        END
        if [ "$ours" ]; then
          echo "its image is named '$ours', which is reserved for agents; save it under another name"
          exit 1
        fi
        said=$("$@" tag "$name" "$tag" 2>&1 9<&-) || refuse "$1"
        """;

    private const string DriverFormat = "{{.Store.GraphDriverName}}";
}
