using Swarm.Protocol;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Agent.Control.History;

/// <summary>Encodes how a campaign was started and what its steps run, for reports that people share.</summary>
internal static class DefinitionEncoder
{
    private const int MaxSteps = 200;
    private const int MaxEnvironments = 8;
    private const int MaxCommandLength = 2000;
    private const int MaxEnvironmentLength = 300;

    // The Python plugins have options of their own for environments that exist already.
    private static readonly Dictionary<string, string> s_environmentKinds = new(StringComparer.Ordinal)
    {
        [EnvironmentOptions.CondaPackages] = "conda",
        [EnvironmentOptions.CondaFile] = "conda",
        ["conda"] = "conda",
        [EnvironmentOptions.Modules] = "module",
        ["module"] = "module",
        [EnvironmentOptions.Image] = "container",
        [CommonOptions.Container] = "container",
    };

    internal static V1.CampaignDefinition Of(CampaignGraph graph)
    {
        ActivityKinds kinds = ActivityKinds.Of(graph);
        V1.CampaignDefinition definition = new() { Launch = LaunchCodec.Encode(graph.Settings.Launch) };
        foreach (IGrouping<string, ActivitySpec> step in StepOrder
            .Of(graph.Activities.Index(), one => (one.Item.Name, one.Item.Plugin))
            .Where(one => kinds.IndexOf(one.Index) < MaxSteps)
            .GroupBy(one => kinds.NameOf(one.Index), one => one.Item))
        {
            ActivitySpec first = step.First();
            IEnumerable<string> command = ExportRedactor.Arguments(first.Arguments, first.Environment.Values);
            definition.Steps.Add(new V1.CampaignDefinition.Types.Step
            {
                Name = step.Key,
                Activity = first.Name,
                Command = { Cut(command, MaxCommandLength) },
                Environments = { EnvironmentsOf(step) },
            });
        }

        return definition;
    }

    private static IEnumerable<string> EnvironmentsOf(IEnumerable<ActivitySpec> step) => step
        .SelectMany(spec => spec.Options).Where(option => s_environmentKinds.ContainsKey(option.Key))
        .Distinct().Take(MaxEnvironments)
        .Select(option => $"{s_environmentKinds[option.Key]}={ExportRedactor.Text(option.Value)}")
        .Select(text => Printable.Of(UserPaths.Shown(text), MaxEnvironmentLength)).Order(StringComparer.Ordinal);

    private static IEnumerable<string> Cut(IEnumerable<string> words, int room)
    {
        foreach (string word in words)
        {
            if (word.Length >= room)
            {
                yield return $"{word[..room]}…";
                yield break;
            }

            room -= word.Length + 1;
            yield return word;
        }
    }
}
