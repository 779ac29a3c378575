using Swarm.Model;

namespace Swarm.Plugins.Transfer;

/// <summary>
/// Publishes data by moving its inputs into its one output folder: a file as itself, and a folder by its contents. The
/// agent stages the inputs and delivers the output; this plugin only renames files.
/// </summary>
internal sealed class TransferPlugin : IActivityPlugin
{
    // Trigger.Files is one folder, but a firing has an input for each file or data set in it.
    private const string Incoming = "incoming/";

    /// <inheritdoc/>
    public string Name => "transfer";

    /// <inheritdoc/>
    public string Description => "puts its inputs into its one output folder";

    /// <inheritdoc/>
    public ValueTask<PluginReport> ReportAsync(CancellationToken cancellationToken) =>
        ValueTask.FromResult(new PluginReport(true, "built in", ["moves data between agents of the swarm"]));

    /// <inheritdoc/>
    public IReadOnlyList<string> Check(ActivitySpec activity)
    {
        List<string> problems = [];
        if (activity.Inputs.Count == 0)
        {
            problems.Add("it has no inputs; name the data to transfer with .Reads(...)");
        }

        if (activity.Outputs.Count != 1)
        {
            problems.Add($"it writes {activity.Outputs.Count} outputs; a transfer has one, the folder it fills");
        }

        return problems;
    }

    /// <inheritdoc/>
    public ValueTask<PluginOutcome> ExecuteAsync(ActivityContext context, CancellationToken cancellationToken)
    {
        string target = Path.Combine(context.Folder, "gathered");
        Directory.CreateDirectory(target);
        foreach ((string source, string below) in SourcesOf(context))
        {
            cancellationToken.ThrowIfCancellationRequested();
            string place = Path.Combine(target, below);
            string? taken = Directory.Exists(source)
                ? MakeFolder(place) ?? MoveContents(source, place)
                : MakeFolder(Path.GetDirectoryName(place)!) ?? MoveFile(source, place);
            if (taken is not null)
            {
                string name = Path.GetRelativePath(target, taken);
                return ValueTask.FromResult(new PluginOutcome(
                    ErrorCode.PluginRefused,
                    $"two inputs contain '{Printable.Of(name)}'; give one another name with .As(\"name\")"));
            }
        }

        // Inputs may have been staged at the output's path, leaving empty folders.
        string output = context.OutputPaths[0];
        if (Directory.Exists(output))
        {
            Directory.Delete(output, recursive: true);
        }

        Directory.Move(target, output);
        return ValueTask.FromResult(PluginOutcome.Done);
    }

    private static IEnumerable<(string Source, string Below)> SourcesOf(ActivityContext context) =>
        context.Spec.Inputs.Zip(context.Inputs).SelectMany(
            input => input.Second.Paths,
            (input, source) => (source, PlaceOf(input.First, source)));

    private static string PlaceOf(ActivityInput input, string source) =>
        input.Ref is not DataRef.Relative && input.Name.StartsWith(Incoming, StringComparison.Ordinal)
            ? input.Name[Incoming.Length..]
            : Directory.Exists(source) ? "" : Path.GetFileName(source);

    // This and the methods below return the path that is taken, or null.
    private static string? MakeFolder(string path)
    {
        if (Directory.Exists(path))
        {
            return null;
        }

        string? taken = File.Exists(path) ? path : MakeFolder(Path.GetDirectoryName(path)!);
        if (taken is null)
        {
            Directory.CreateDirectory(path);
        }

        return taken;
    }

    private static string? MoveContents(string source, string target)
    {
        foreach (string folder in Directory.EnumerateDirectories(source, "*", SearchOption.AllDirectories))
        {
            if (MakeFolder(Path.Combine(target, Path.GetRelativePath(source, folder))) is { } taken)
            {
                return taken;
            }
        }

        foreach (string file in Directory.EnumerateFiles(source, "*", SearchOption.AllDirectories).ToArray())
        {
            string place = Path.Combine(target, Path.GetRelativePath(source, file));
            if (MoveFile(file, place) is { } taken)
            {
                return taken;
            }
        }

        return null;
    }

    private static string? MoveFile(string source, string place)
    {
        if (Path.Exists(place))
        {
            return place;
        }

        File.Move(source, place);
        return null;
    }
}
