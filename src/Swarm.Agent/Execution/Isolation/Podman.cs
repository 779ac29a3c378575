using System.Collections.Concurrent;
using System.Globalization;
using System.Runtime.CompilerServices;
using Swarm.Agent.Configuration;
using Swarm.Agent.Execution.Processes;
using Swarm.Agent.Platform;
using Swarm.Agent.Programs;
using Swarm.Agent.Storage.Workspaces;
using Swarm.Plugins;
using Swarm.Plugins.Batch;

namespace Swarm.Agent.Execution.Isolation;

/// <summary>Runs containers with podman, which manages their images, memory limits and lifetime.</summary>
internal sealed class Podman(
    ProcessRunner runner, IReadOnlyList<string> command, InputLayout inputs, StagedInput image)
    : Container(runner, command, inputs, image)
{
    private const int Killed = 128 + Libc.SignalKill;
    private const string VariablesFile = "variables-";
    private const string JobId = "0";
    private const string KeepGroups = "run.oci.keep_original_groups=1";

    private static readonly TimeSpan s_removeTimeout = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan s_infoTimeout = TimeSpan.FromSeconds(30);

    // For each agent's options: whether its podman has the memory controller.
    private static readonly ConditionalWeakTable<ExecutionOptions, StrongBox<bool>> s_hasController = [];

    private readonly ConcurrentQueue<string> _started = [];
    private bool _limitsMemory = true;

    /// <inheritdoc/>
    internal override bool IsOutsideProcessTree => true;

    /// <inheritdoc/>
    protected override IEnumerable<string> LoadImageArguments =>
        [PodmanImageLoader.Script, Shell, ImagePath, Tag, .. Command];

    private string Tag => $"{PodmanImageLoader.Repository}:{ImageDigest}";

    // The default is 64 MiB. Podman would refuse --shm-size where containers.conf shares the host's IPC namespace.
    private string[] SharedMemory => Workspace.Order.Spec.Resources.MemoryBytes is > 0 and long bytes
        && !Options.ContainerRun.Concat(Mounts).SelectMany(option => option.Split('=', ':', ','))
            .Any(word => word is "--ipc" or "--shm-size" or "/dev/shm")
            ? [string.Create(CultureInfo.InvariantCulture, $"--tmpfs=/dev/shm:size={bytes},mode=1777")] : [];

    /// <inheritdoc/>
    internal override async ValueTask<string?> PrepareAsync(CancellationToken cancellationToken)
    {
        string? refusal = await base.PrepareAsync(cancellationToken);
        _limitsMemory = refusal is not null || Workspace.Order.Spec.Resources.MemoryBytes == 0
            || await HasMemoryControllerAsync(cancellationToken);
        return refusal;
    }

    /// <inheritdoc/>
    internal override async ValueTask<ProcessResult> RunAsync(
        ProcessSpec process, Func<ProcessSpec, ValueTask<ProcessResult>> run)
    {
        string id = IdOf(process);
        _started.Enqueue(id);
        bool isWatched = !_limitsMemory && Options.MemoryLimits != MemoryLimits.Off;
        ConmonSpec conmon = new(
            Path.Combine(Workspace.Root, $"keeper-{id}"),
            isWatched ? Workspace.Order.Spec.Resources.MemoryBytes : 0,
            EnclosedWriters.Wraps(process),
            CallOf(Command[0], RemovalOf([id]), s_removeTimeout));
        return DetectOutOfMemory(await run(Wrap(process, id, conmon.PidFile) with { Conmon = conmon }));
    }

    // Rootless podman has none with cgroups v1, or with v2 without delegation. It then ignores or refuses --memory.
    private async ValueTask<bool> HasMemoryControllerAsync(CancellationToken cancellationToken)
    {
        if (s_hasController.TryGetValue(Options, out StrongBox<bool>? known))
        {
            return known.Value;
        }

        ProcessResult info = await CallAsync(
            Command[0],
            [.. Command.Skip(1), "info", "--format", "{{.Host.CgroupControllers}}"],
            s_infoTimeout,
            cancellationToken);
        if (info is not { End: ProcessEnd.Exited, ExitCode: 0 } || !info.OutputTail.StartsWith('['))
        {
            return true;
        }

        bool hasMemory = info.OutputTail.Contains("memory", StringComparison.Ordinal);
        s_hasController.AddOrUpdate(Options, new StrongBox<bool>(hasMemory));
        return hasMemory;
    }

    private ProcessSpec Wrap(ProcessSpec process, string id, string conmon)
    {
        string variables = Write(process.Environment, VariablesOf(id));
        return process with
        {
            FileName = Command[0],
            Arguments =
            [
                .. Command.Skip(1), "run", "--rm", "--name", Name(id), "--conmon-pidfile", conmon,
                "--volume", $"{Workspace.Root}:{Workspace.Root}:ro",
                .. GpuDevices.ForPodman(Workspace.Order.Spec.Resources, Options), .. SharedMemory,
                .. RunArguments(variables, process.WorkingDirectory, Workspace.WorkFolders),
                process.FileName, .. process.Arguments,
            ],
            Environment = RuntimeEnvironment,
        };
    }

    /// <inheritdoc/>
    internal override (string Script, IReadOnlyDictionary<string, string> Environment) ScriptOf(
        IReadOnlyDictionary<string, string> environment)
    {
        // Variables without a value are those of the job itself, and of its element.
        string variables = Write(environment, VariablesOf(JobId), JobVariables);
        string podman = JobEnclosure.Quote(Command);
        string run = JobEnclosure.Quote(RunArguments(variables, Workspace.WorkingDir, Workspace.WorkFolders));
        string mpi = $"${{{MpiRanks.HasDescriptor}:+--preserve-fds 1}} "
            + MpiRanks.OptionsOf("--ipc host --pid host", "--volume");
        string killed = Workspace.Order.Spec.Resources.MemoryBytes == 0 ? "" : $"""
            [ $code = {Killed} ] && fail {ErrorCode.OutOfMemory} 'held more memory than it asked for and was killed'
            """;
        TimeSpan grace = Workspace.Order.Spec.Checkpoint is { } policy
            ? policy.Grace ?? JobSignals.DefaultGrace : Options.KillGrace;
        string script = $$"""
            why=$({{JobEnclosure.Quote([Shell, "-c", .. LoadImageArguments])}}) || fail {{ErrorCode.CannotStart}} "$why"

            name={{JobEnclosure.Quote(Name(JobId))}}-$$
            swarm_keeper=$(mktemp) || fail {{ErrorCode.CannotStart}} 'no temporary file can be created'
            trap 'rm -f "$swarm_keeper"' EXIT
            {{ConmonUsageSampler.Script}}
            {{JobSignals.Functions}}

            # The container is not a child of this script, so killing the job would miss it. An orphan, which may
            # outlive the job, removes it when it or the grace period has ended. Podman loses a signal, and dies, if the
            # sender also hits the helper that forwards it.
            swarm_remove() { {{podman}} rm --force --ignore "$name" >/dev/null 2>&1; }
            swarm_is_up() {
              read -r swarm_conmon <"$swarm_keeper"
              [ "$swarm_conmon" ] && swarm_stat $swarm_conmon && [ "$swarm_state" != Z ]
            } 2>/dev/null
            swarm_on_stop() (
              {{JobSignals.Ignore}}
              swarm_is_up && swarm_below "kill -$1" $swarm_conmon
              swarm_pauses={{(long)Math.Ceiling(grace.TotalSeconds) * 5}}
              {
                while [ $((swarm_pauses -= 1)) -ge 0 ] && { kill -0 $swarm_podman || swarm_is_up; }; do
                  swarm_pause
                done
                swarm_remove
              } >/dev/null 2>&1 &
            )
            {{GpuDevices.ScriptForPodman(Workspace.Order.Spec.Resources, Options)}}
            swarm_shm={{string.Concat(SharedMemory)}}
            [ "${{MpiRanks.SharesNode}}" ] && swarm_shm=

            # A background command would read /dev/null.
            exec 8<&0
            {{podman}} run --rm --name "$name" --conmon-pidfile "$swarm_keeper" $swarm_gpus $swarm_shm \
              {{mpi}} {{run}} "$@" <&8 8<&- &
            swarm_podman=$!
            ({{JobSignals.Ignore}}
              watch_keeper "$swarm_keeper" $swarm_podman {{JobEnclosure.Quote(ConmonUsageSampler.FileOf(Workspace))}}) &
            swarm_sampler=$!
            swarm_supervise $swarm_podman
            code=$swarm_code
            swarm_wait $swarm_sampler
            while [ "$swarm_asked" ] && swarm_is_up; do swarm_pause; done
            [ "$swarm_asked" ] && { swarm_remove; exit $((128 + swarm_asked)); }
            {{killed}}
            exit $code
            """;
        return (script, RuntimeEnvironment);
    }

    /// <inheritdoc/>
    internal override string InteractiveScript()
    {
        string podman = JobEnclosure.Quote(Command);
        string run = JobEnclosure.Quote(
        [
            "--volume", $"{Workspace.Root}:{Workspace.Root}:ro", .. SharedMemory,
            .. RunArguments("/dev/null", Workspace.WorkingDir, Workspace.WorkFolders),
        ]);
        return $$"""
            set -- {{run}} "$@"
            {{ForEachExported("set -- --env \"$swarm_name\" \"$@\"")}}
            [ -t 0 ] && [ -t 1 ] && exec {{podman}} run --rm --interactive --tty "$@"

            # The first process of a container ignores Ctrl-C.
            swarm_name={{JobEnclosure.Quote(Name(JobId))}}-$$
            end() { {{podman}} rm --force --ignore "$swarm_name" >/dev/null; exit 130; }
            trap end INT TERM HUP
            {{podman}} run --rm --interactive --sig-proxy=false --name "$swarm_name" "$@" <&0 &
            wait $!
            """;
    }

    /// <inheritdoc/>
    internal override async ValueTask RemoveAsync()
    {
        // The files may hold secrets, and some may be an earlier process's.
        bool hasFiles = !_started.IsEmpty && Directory.Exists(Workspace.Root);
        Array.ForEach(hasFiles ? Directory.GetFiles(Workspace.Root, $"{VariablesFile}*") : [], File.Delete);
        foreach (string[] some in _started.Chunk(100))
        {
            await CallAsync(Command[0], RemovalOf(some), s_removeTimeout, CancellationToken.None);
        }
    }

    private string[] RemovalOf(string[] ids) =>
        [.. Command.Skip(1), "rm", "--force", "--ignore", .. ids.Select(Name)];

    // Podman reports a signal only through the exit code. With a memory limit and no cancellation, SIGKILL means the
    // OOM killer.
    private ProcessResult DetectOutOfMemory(ProcessResult result) =>
        result is { End: ProcessEnd.Exited, ExitCode: Killed } && Workspace.Order.Spec.Resources.MemoryBytes > 0
            ? result with { End = ProcessEnd.OutOfMemory } : result;

    private IEnumerable<string> RunArguments(string variables, string workingDirectory, IEnumerable<string> writable)
    {
        long memory = _limitsMemory ? Workspace.Order.Spec.Resources.MemoryBytes : 0;
        return
        [
            // The image's ENTRYPOINT would run first, with the activity's command as its arguments.
            .. KeepsEntryPoint ? Array.Empty<string>() : ["--entrypoint", ""],

            // Podman would copy all output to the system journal or its store, where nothing masks the secrets.
            "--log-driver", "none",

            // Project folders and GPUs may need the user's other groups. Unlike '--group-add keep-groups', this
            // conflicts with no option of the operator's.
            .. Environment.IsPrivilegedProcess ? Array.Empty<string>() : ["--annotation", KeepGroups],

            // This makes 'rm --force' kill at once. Its own option for that needs podman 4.
            "--stop-timeout", "0",

            // SELinux would deny the workspace, and relabelling it would also change the stored files linked into it.
            .. Options.ContainerRun.Any(option => option.Contains("label=", StringComparison.Ordinal))
                ? Array.Empty<string>() : ["--security-opt", "label=disable"],
            "--network", "host", .. writable.SelectMany(folder => new[] { "--volume", $"{folder}:{folder}" }),
            .. Mounts.SelectMany(mount => new[] { "--volume", mount }),
            .. Workspace.Order.Spec.StandardInput is null ? Array.Empty<string>() : ["--interactive"],
            "--workdir", workingDirectory,
            .. memory > 0 ? ["--memory", memory.ToString(CultureInfo.InvariantCulture)] : Array.Empty<string>(),
            "--env-file", variables, .. Options.ContainerRun, Tag,
        ];
    }

    private string VariablesOf(string id) => Path.Combine(Workspace.Root, $"{VariablesFile}{id}");

    // Use an owner-only file, because variables may be secrets and arguments are visible to all users.
    private static string Write(
        IReadOnlyDictionary<string, string> environment, string path, params IEnumerable<string> passed)
    {
        FileStreamOptions ownerOnly = new()
        {
            Mode = FileMode.CreateNew,
            Access = FileAccess.Write,
            UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite,
        };
        try
        {
            // After an adoption, podman may be reading the file of the earlier process.
            string draft = $"{path}.{Guid.NewGuid():N}";
            using (StreamWriter file = new(draft, ownerOnly))
            {
                file.Write(string.Concat(ContainerVariables(environment).Select(one => $"{one.Key}={one.Value}\n")));
                file.Write(string.Concat(passed.Select(name => $"{name}\n")));
            }

            File.Move(draft, path, overwrite: true);
            return path;
        }
        catch (IOException failure)
        {
            throw DiskFailure.Of(failure, path);
        }
    }

    private string Name(string id)
    {
        ActivityId activity = Workspace.Order.Activity;
        return $"swarm-{activity.Campaign}-{activity.Index}-{Workspace.Order.Attempt}-{id}";
    }
}
