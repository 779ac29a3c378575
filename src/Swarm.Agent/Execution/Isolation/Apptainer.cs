using Swarm.Agent.Execution.Processes;
using Swarm.Agent.Platform;
using Swarm.Agent.Programs;
using Swarm.Agent.Storage.Workspaces;
using Swarm.Plugins;

namespace Swarm.Agent.Execution.Isolation;

/// <summary>
/// Runs containers with Apptainer. It has no image store, so the agent unpacks each image into a folder that all
/// cluster nodes can see.
/// </summary>
internal sealed class Apptainer(
    ProcessRunner runner, IReadOnlyList<string> command, InputLayout inputs, StagedInput image)
    : Container(runner, command, inputs, image)
{
    // Apptainer strips this prefix and passes the variable in. Unlike arguments, variables are hidden from other users.
    private const string VariablePrefix = "APPTAINERENV_";

    /// <summary>
    /// A shell script that unpacks an image. Arguments: the image file, the target folder, a scratch folder and the
    /// runtime command. On failure it prints the reason and exits nonzero.
    /// </summary>
    private const string LoadScript = ImageArchive.Function + """

        image=$1 folder=$2 work=$3; shift 3
        command -v "$1" >/dev/null || { echo "there is no '$1' to run containers with; install it"; exit 1; }

        # The purge of a scratch file system removes single files. Counting them is too slow for every start.
        count() { find "$1" | wc -l; }
        is_whole() {
          [ -f "$folder" ] && return
          [ -d "$folder" ] && [ -s "$folder.count" ] || return
          [ "$(find "$folder.count" -mmin -10)" ] && return
          [ "$(count "$folder")" -ge "$(cat "$folder.count")" ] && touch "$folder.count"
        }
        is_whole && exit

        # Concurrent jobs wait while one unpacks, if the file system supports locks.
        mkdir -p "${folder%/*}" && exec 9>"$folder.lock" || exit
        command -v flock >/dev/null && flock -w 1200 9
        is_whole && exit

        # Unpack in the workspace, so that a partial image is deleted with it.
        new=$(mktemp -d "$work/image-XXXXXX") || exit
        export APPTAINER_TMPDIR="$new"
        ln -s "$image" "$new/image" || exit
        unpack() { "$@" --silent build --disable-cache --fix-perms --sandbox "$new/root" "$from"; }
        format=$(format_of "$image")
        case $format in
          *-archive) from=$format:$new/image; decompress "$new/image" || exit ;;
          *)
            # Ordinary users cannot create devices, and mounts need mount points.
            unpack() {
              mkdir "$new/root" && cd "$new/root" &&
                tar --no-same-owner --exclude='./dev/*' --exclude='dev/*' -xf "$image" &&
                chmod -R u+rwX . && mkdir -p dev etc proc sys tmp
            }
            # Copy SIF images as they are. A build would execute any file that looks like a recipe.
            [ "$format" ] || unpack() {
              "$@" sif header "$image" >/dev/null 2>&1 && cp "$image" "$new/root" ||
                { echo "it is neither a SIF file nor an archive from 'podman save' or 'tar'"; return 1; }
            } ;;
        esac
        why=$(unpack "$@" 2>&1) || { echo "$1 cannot load its image: $why"; exit 1; }
        rm -f "$new/image"
        files=$(count "$new/root")
        if ! mv -T "$new/root" "$folder" 2>/dev/null; then
          # Running containers use the folder, so add only what it lacks. Links are faster, where they are possible.
          cp -aln "$new/root/." "$folder" 2>/dev/null
          cd "$new/root" && find . -exec /bin/sh -c 'for file; do
              if [ -e "$0/$file" ] || [ -L "$0/$file" ]; then :
              elif [ -d "$file" ] && [ ! -L "$file" ]; then mkdir -p "$0/$file"
              else mv -T "$file" "$0/$file"; fi || exit
            done' "$folder" {} + || { echo "its image cannot be restored; free space, or delete '$folder'"; exit 1; }
        fi
        echo "$files" >"$folder.count"
        """;

    /// <inheritdoc/>
    internal override bool IsOutsideProcessTree => false;

    /// <inheritdoc/>
    protected override IEnumerable<string> LoadImageArguments =>
        [LoadScript, Shell, ImagePath, Folder, Workspace.Root, .. Command];

    private string Folder => Path.Combine(Workspace.Images, ImageDigest);

    // Without --silent, Apptainer writes warnings about minimal images into the program's log.
    private string[] Start => ["--silent", KeepsEntryPoint ? "run" : "exec", "--workdir"];

    /// <inheritdoc/>
    internal override ValueTask<ProcessResult> RunAsync(
        ProcessSpec process, Func<ProcessSpec, ValueTask<ProcessResult>> run) => run(Wrap(process));

    private ProcessSpec Wrap(ProcessSpec process)
    {
        string scratch = Path.Combine(Workspace.Root, $"scratch-{IdOf(process)}");
        try
        {
            Directory.CreateDirectory(scratch);
        }
        catch (IOException failure)
        {
            throw DiskFailure.Of(failure, scratch);
        }

        return process with
        {
            FileName = Command[0],
            Arguments =
            [
                .. Command.Skip(1), .. Start, scratch, "--bind", $"{Workspace.Root}:{Workspace.Root}:ro",
                .. GpuDevices.ForApptainer(Workspace.Order.Spec.Resources, Options),
                "--containall", .. ExecArguments(process.WorkingDirectory), process.FileName, .. process.Arguments,
            ],
            Environment = PrefixVariables(process.Environment),
        };
    }

    /// <inheritdoc/>
    internal override (string Script, IReadOnlyDictionary<string, string> Environment) ScriptOf(
        IReadOnlyDictionary<string, string> environment)
    {
        string script = $$"""
            why=$({{JobEnclosure.Quote([Shell, "-c", .. LoadImageArguments])}}) || fail {{ErrorCode.CannotStart}} "$why"
            scratch=$(mktemp -d {{JobEnclosure.Quote(Path.Combine(Workspace.Root, "scratch-XXXXXX"))}}) ||
              fail {{ErrorCode.CannotStart}} 'there is no room for its temporary files'

            # Also pass in the variables that the batch system sets.
            for name in $(env | sed -n 's/^\([A-Za-z_][A-Za-z0-9_]*\)=.*/\1/p'); do
              case $name in {{string.Join('|', JobVariables)}}) eval "export {{VariablePrefix}}$name=\"\$$name\"" ;; esac
            done
            {{GpuDevices.ScriptForApptainer(Workspace.Order.Spec.Resources, Options)}}
            swarm_contain=--containall
            [ "${{MpiRanks.SharesNode}}" ] && swarm_contain='--contain --cleanenv'
            exec {{JobEnclosure.Quote([.. Command, .. Start])}} "$scratch" $swarm_gpus $swarm_contain \
              {{MpiRanks.OptionsOf("--bind /dev", "--bind")}} \
              {{JobEnclosure.Quote(ExecArguments(Workspace.WorkingDir))}} "$@"
            """;
        return (script, PrefixVariables(environment));
    }

    /// <inheritdoc/>
    internal override string InteractiveScript() => $$"""
        {{ForEachExported($"export \"{VariablePrefix}$swarm_name=${{!swarm_name}}\"")}}
        swarm_scratch=$(mktemp -d {{JobEnclosure.Quote(Path.Combine(Workspace.Root, "scratch-XXXXXX"))}})
        trap 'rm -rf "$swarm_scratch"' EXIT

        # A shell in a PID namespace could not give the terminal back to its caller.
        swarm_contain=--containall
        [ -t 0 ] && swarm_contain='--contain --cleanenv --ipc'
        {{JobEnclosure.Quote([.. Command, .. Start])}} "$swarm_scratch" $swarm_contain \
          --bind {{JobEnclosure.Quote($"{Workspace.Root}:{Workspace.Root}:ro")}} \
          {{JobEnclosure.Quote(ExecArguments(Workspace.WorkingDir))}} "$@"
        """;

    private Dictionary<string, string> PrefixVariables(IReadOnlyDictionary<string, string> environment)
    {
        Dictionary<string, string> all = new(RuntimeEnvironment);
        foreach ((string name, string value) in ContainerVariables(environment))
        {
            all[VariablePrefix + name] = value;
        }

        return all;
    }

    private IEnumerable<string> ExecArguments(string workingDirectory) =>
    [
        "--no-eval", .. Workspace.WorkFolders.SelectMany(folder => new[] { "--bind", folder }),
        .. Mounts.SelectMany(mount => new[] { "--bind", mount }),
        "--pwd", workingDirectory, .. Options.ContainerRun, Folder,
    ];
}
