using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using Swarm.Cli.Local;

namespace Swarm.Cli.Pegasus.Runs;

/// <summary>A workflow's submit directory: the files that Pegasus' API reads, and Swarm's in a subfolder.</summary>
/// <param name="Path">Its full path, without a final slash.</param>
internal sealed record SubmitFolder(string Path)
{
    private static readonly TimeSpan s_poll = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan s_lockTimeout = TimeSpan.FromSeconds(30);

    /// <summary>The format of its JSON files, and of the commands' JSON output.</summary>
    internal static JsonSerializerOptions Json { get; } = new()
    {
        WriteIndented = true,
        PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower,
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
        Converters = { new JsonStringEnumConverter() },
    };

    /// <summary>Held by a command while it changes the state or starts a monitor.</summary>
    internal string CommandLock => Own("command.lock");

    /// <summary>Held by the monitor until it has recorded the end of the run.</summary>
    internal string MonitorLock => Own("monitor.lock");

    internal string MonitorLog => In("monitord.log");

    /// <summary>The replica catalog of the saved outputs.</summary>
    internal string OutputCatalog => In("output.replicas.yml");

    internal bool IsPlanned => File.Exists(Own("state.json"));

    internal bool HasMonitor
    {
        get
        {
            using FileLock? free = FileLock.TryShared(MonitorLock);
            return free is null;
        }
    }

    internal static SubmitFolder At(string path) =>
        new(System.IO.Path.TrimEndingDirectorySeparator(System.IO.Path.GetFullPath(path)));

    /// <summary>The folder that a command line names; by default the current one.</summary>
    /// <exception cref="FormatException">No workflow was planned there.</exception>
    internal static SubmitFolder Open(string? path)
    {
        SubmitFolder folder = At(path ?? ".");
        return folder.IsPlanned ? folder : throw new FormatException(File.Exists(folder.In(Braindump.FileName))
            ? $"'{folder.Path}' was not planned by Swarm. Plan the workflow again; --input-dir with the folder of its "
                + "outputs reuses them."
            : $"'{folder.Path}' is not a submit directory. Name the one that pegasus-plan printed.");
    }

    /// <summary>Replaces a file so that no reader sees a part of it.</summary>
    internal static void Replace(string file, string text)
    {
        string part = $"{file}.{Environment.ProcessId}.part";
        File.WriteAllText(part, text);
        File.Move(part, file, overwrite: true);
    }

    /// <summary>A YAML scalar.</summary>
    internal static string Quote(string text) => '"' + string.Concat(text.Select(
        c => char.IsControl(c) || c is '"' or '\\' or '$' or '\u2028' or '\u2029' ? $"\\u{(int)c:x4}" : $"{c}")) + '"';

    internal string In(string name) => System.IO.Path.Combine(Path, name);

    /// <summary>The path of one of Swarm's files, which only the owner can read.</summary>
    internal string Own(string name) => System.IO.Path.Combine(Path, ".swarm-plan", name);

    /// <summary>Waits for one of the locks.</summary>
    internal async Task<FileLock> LockAsync(string file, TimeProvider time, CancellationToken cancellationToken)
    {
        long began = time.GetTimestamp();
        FileLock? taken;
        while ((taken = FileLock.TryExclusive(file)) is null && time.GetElapsedTime(began) < s_lockTimeout)
        {
            await Task.Delay(s_poll, time, cancellationToken);
        }

        return taken ?? throw new IOException($"Another command is using '{Path}'. Try again when it has ended.");
    }

    internal RunState ReadState() => Read<RunState>("state.json");

    internal StoredPlan ReadPlan() => Read<StoredPlan>("plan.json");

    internal void Write(StoredPlan plan) => Replace(Own("plan.json"), JsonSerializer.Serialize(plan, Json));

    /// <summary>Records the state, also in the files that the API and scripts poll.</summary>
    internal void Write(RunState state, TimeProvider time)
    {
        Replace(Own("state.json"), JsonSerializer.Serialize(state, Json));
        if (state.Phase is RunPhase.Success or RunPhase.Failure)
        {
            Replace(In("monitord.done"), $"{time.GetLocalNow():O}\n");
        }
        else
        {
            File.Delete(In("monitord.done"));
        }

        if (state.Phase != RunPhase.Planned)
        {
            Replace(In(state.Name + DagmanLog.Suffix), DagmanLog.Of(state, time.GetLocalNow()));
        }
    }

    /// <summary>Writes the output replica catalog.</summary>
    internal void Register(IEnumerable<(string Name, string Path)> files) => Replace(
        OutputCatalog,
        "pegasus: \"5.0\"\nreplicas: [" + string.Join(',', files.Order().GroupBy(file => file.Name).Select(same =>
            $"\n  {{lfn: {Quote(same.Key)}, pfns: ["
            + string.Join(", ", same.Select(file => $"{{site: local, pfn: {Quote(file.Path)}}}")) + "]}")) + "]\n");

    private T Read<T>(string name)
    {
        try
        {
            return JsonSerializer.Deserialize<T>(File.ReadAllBytes(Own(name)), Json) ?? throw new JsonException();
        }
        catch (JsonException damaged)
        {
            throw new FormatException($"'{Own(name)}' is damaged. Plan the workflow in a new directory.", damaged);
        }
    }
}
