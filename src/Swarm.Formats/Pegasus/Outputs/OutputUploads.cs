using Swarm.Formats.Pegasus.Planning;
using Swarm.Model;
using Swarm.Sdk.Authoring;
using Swarm.Sdk.Wire;

namespace Swarm.Formats.Pegasus.Outputs;

/// <summary>Adds an activity for each staged-out file whose place is a URL, so that an agent uploads it.</summary>
internal static class OutputUploads
{
    /// <exception cref="CampaignInvalidException">The campaign gets too large.</exception>
    /// <exception cref="FormatException">A file's name cannot be part of a URL.</exception>
    internal static FrozenCampaign AddTo(FrozenCampaign frozen, OutputPlan plan)
    {
        CampaignGraph planned = frozen.Graph;
        ActivitySpec[] uploads =
        [
            .. from spec in planned.Activities
               where !spec.IsIntermediate
               from output in spec.Outputs
               from name in NamesIn(spec, output)
               from url in plan.UrlsOf(spec.Name, name)
               select UploadOf(spec, name, DataRef.Parse(url), spec.OptionalOutputs.Contains(output)),
        ];
        if (uploads.Length == 0)
        {
            return frozen;
        }

        CampaignGraph graph = CampaignGraph.Create(
            planned.Id, planned.Name, [.. planned.Activities, .. uploads], planned.Files, planned.Settings);
        return frozen with { Graph = graph, Bytes = CampaignBytes.Encode(graph) };
    }

    // An activity that stages out declares the top folders of its files, which are its inputs.
    private static IEnumerable<string> NamesIn(ActivitySpec spec, DataRef output) => JobPlanner.IsForwarder(spec)
        ? spec.Inputs.Select(input => input.Name).Where(name => RefPath.IsWithin(name, output.BaseName))
        : [output.BaseName];

    private static ActivitySpec UploadOf(ActivitySpec producer, string name, DataRef url, bool isOptional)
    {
        string hash = Digest.Of(System.Text.Encoding.UTF8.GetBytes($"{producer.Name} {url}")).Short;
        ActivitySpec upload = JobPlanner.Forwarder(
            ActivityList.Fit($"upload_{RefPath.BaseName(name)}_{hash}"),
            [new ActivityInput(new DataRef.Output(producer.Name, name), url.BaseName)]);
        return upload with { Outputs = [url], OptionalOutputs = isOptional ? [url] : [], IsIntermediate = true };
    }
}
