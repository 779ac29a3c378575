using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Authoring;

namespace Swarm.Cli.Campaign;

/// <summary>Makes what a campaign's program is told about the command that starts it.</summary>
internal static class LaunchRequests
{
    // The record is in the log, and in every agent's memory.
    private const int MaxSourceLength = 128 * 1024;
    private const int MaxCommandLength = 16 * 1024;

    internal static LaunchRequest For(CampaignLaunch launch, CommandContext context)
    {
        PipelineFlags flags = context.Pipeline;
        bool isPlan = launch.Mode == CampaignNotice.PlanMode;
        return new LaunchRequest
        {
            Arguments = launch.Arguments,
            ProgramArguments = launch.Arguments,
            ProgramFile = launch.File,
            IsForTrigger = launch.IsForTrigger,
            Continues = launch.Continues,
            CommandOptions = [.. flags.Following.Where(word => word.StartsWith("--", StringComparison.Ordinal))],
            CommandLine = CommandLineOf(flags),
            Sources = isPlan ? [] : SourcesOf(launch.File, flags.Profiles),
            Files =
            [
                .. CampaignSources.TextsOf(launch.File).Select(one => one.Path)
                    .Concat(flags.Profiles).Concat(flags.ParameterFiles).Select(Path.GetFullPath),
            ],
            Results = launch.Results is { } results ? Path.GetFullPath(results) : null,
            IsLocal = context.Local is not null && launch.ReadsInPlace,
            ShowsProgress = context.Terminal.IsInteractive && context.Form == Output.OutputForm.Table,
            Pipeline = flags.Read(context.Variable),
        };
    }

    /// <summary>The command line without its secrets; empty if there is none.</summary>
    internal static string CommandLineOf(PipelineFlags flags) => flags.CommandLine.Count == 0 ? "" : Printable.Of(
        ShellWords.Join(["swarm", .. WithoutSecrets(flags.CommandLine)]), MaxCommandLength);

    // A parameter may be a list, whose values go on until the next option.
    private static IEnumerable<string> WithoutSecrets(IReadOnlyList<string> words)
    {
        string option = "";
        foreach (string word in ExportRedactor.Arguments(words, []))
        {
            bool isOption = word.StartsWith("--", StringComparison.Ordinal);
            option = isOption ? word.Split('=')[0] : ProgramFile.Is(word) ? "" : option;
            yield return !isOption && ExportRedactor.IsSecret(option, word) ? ExportRedactor.Hidden : word;
        }
    }

    // Only MSBuild knows the sources of a project, and no redactor knows the secrets in its XML.
    private static Dictionary<string, string> SourcesOf(string file, string[] profiles)
    {
        Dictionary<string, string> sources = [];
        int left = MaxSourceLength;
        IEnumerable<(string Name, string Text)> files = CampaignSources.TextsOf(file)
            .Where(one => !ProgramFile.IsProject(one.Path))
            .Select(one => (Path.GetRelativePath(Path.GetDirectoryName(file)!, one.Path), one.Text))
            .Concat(profiles.Select(path => (path, CampaignSources.ContentOf(path, MaxSourceLength))));
        foreach ((string name, string text) in files.Where(one => one.Text.Length > 0))
        {
            left -= text.Length;
            sources[name] = left < 0 ? "(too long to record)"
                : profiles.Contains(name) ? YamlRedactor.Redact(text) : CSharpRedactor.Redact(text);
        }

        return sources;
    }
}
