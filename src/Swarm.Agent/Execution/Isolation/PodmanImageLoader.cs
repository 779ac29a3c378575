namespace Swarm.Agent.Execution.Isolation;

/// <summary>Loads an image into podman, on the agent's host or on a batch job's node.</summary>
internal static class PodmanImageLoader
{
    /// <summary>The image name prefix reserved for agents.</summary>
    internal const string Repository = "localhost/swarm";

    /// <summary>
    /// The shell script. Arguments: the image file, its tag and the runtime command. On failure it prints the reason
    /// and exits nonzero.
    /// </summary>
    internal const string Script = $$"""
        image=$1 tag=$2; shift 2
        command -v "$1" >/dev/null || { echo "there is no '$1' to run containers with; install it"; exit 1; }
        "$@" image exists "$tag" && exit

        # Concurrent jobs wait while one loads, unless another user owns the lock folder.
        lock=/tmp/swarm-images-$(id -u)
        mkdir -m 700 "$lock" 2>/dev/null
        [ -O "$lock" ] && exec 9<"$lock" && command -v flock >/dev/null && flock -w 1200 9
        "$@" image exists "$tag" 9<&- && exit

        # Ignore signals until any reserved tag in the archive has been removed.
        trap '' TERM INT

        # An archive may hold several images with several names: one per line, after a prefix.
        said=$("$@" load --quiet --input "$image" 2>/dev/null 9<&-) || said=
        name= ours=
        while read -r line; do
          one=${line##*: }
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
        if [ "$name" ]
        then why=$("$@" tag "$name" "$tag" 2>&1 9<&-)
        else why=$("$@" import --quiet "$image" "$tag" 2>&1 9<&-)
        fi || { echo "$1 cannot load its image: $why"; exit 1; }
        """;
}
