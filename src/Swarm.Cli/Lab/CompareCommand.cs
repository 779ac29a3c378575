using System.CommandLine;
using Swarm.Lab.Reports;
using Swarm.Lab.Results;
using Swarm.Sdk;

namespace Swarm.Cli.Lab;

/// <summary><c>swarm lab compare</c>: sets the results of several experiments side by side.</summary>
internal static class CompareCommand
{
    /// <summary>The command's options.</summary>
    internal sealed record Options(IReadOnlyList<string> Folders, string To);

    internal static Command Create(CommandBinder binder)
    {
        Argument<string[]> folders = new("DIR")
        {
            Description = "Two or more folders that 'swarm lab run' wrote",
            Arity = new ArgumentArity(2, 50),
        };
        Option<string> to = new("--to")
        {
            Description = "Folder for the comparison",
            HelpName = "DIR",
            DefaultValueFactory = _ => "results/comparison",
        };
        return binder.Bind(
            new Command("compare", "Set the results of experiments side by side, in a table and a report")
            {
                folders, to,
            },
            parsed => new Options(parsed.GetRequiredValue(folders), parsed.GetRequiredValue(to)),
            RunAsync);
    }

    internal static Task<int> RunAsync(Options options, CommandContext context, CancellationToken cancellationToken)
    {
        string[] paths = [.. options.Folders.Select(path => Path.TrimEndingDirectorySeparator(Path.GetFullPath(path)))];
        if (paths.Distinct().Count() < paths.Length)
        {
            throw new FormatException("A folder is named twice. Name different ones.");
        }

        if (File.Exists(Path.Combine(options.To, "results.json")))
        {
            throw new FormatException(
                $"'{options.To}' has the results of an experiment. Name another folder with --to.");
        }

        ExperimentResult[] results = [.. options.Folders.Select(path => new ResultFolder(path).Load())];

        // The shortest labels that tell them apart.
        IEnumerable<string>[] choices =
        [
            results.Select(one => one.Backend), results.Select(one => one.Name),
            paths.Select(path => Path.GetFileName(path)), options.Folders,
        ];
        IEnumerable<string> labels = choices.First(names => names.Distinct().Count() == paths.Length);
        ExperimentResult result = ExperimentResult.Combine([.. labels.Zip(results)]);
        ResultFolder folder = new(options.To);
        ReportFiles.Write(result, folder);
        context.Output.Write(ResultReports.Of(result, folder));
        return Task.FromResult(ExitCode.Done);
    }
}
