using Swarm.Model;

namespace Swarm.Plugins.Transfer;

/// <summary>
/// Publishes data by moving its inputs into its one output folder: a file as itself, and a folder by its contents. The
/// agent stages the inputs and delivers the output; this plugin only renames files.
/// </summary>
internal sealed class TransferPlugin : IActivityPlugin
{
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
        foreach (string source in context.Inputs.SelectMany(input => input.Paths))
        {
            cancellationToken.ThrowIfCancellationRequested();
            string? taken = Directory.Exists(source)
                ? MoveContents(source, target)
                : MoveFile(source, Path.Combine(target, Path.GetFileName(source)));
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

    private static string? MoveContents(string source, string target)
    {
        foreach (string folder in Directory.EnumerateDirectories(source, "*", SearchOption.AllDirectories))
        {
            string place = Path.Combine(target, Path.GetRelativePath(source, folder));
            if (File.Exists(place))
            {
                return place;
            }

            Directory.CreateDirectory(place);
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
