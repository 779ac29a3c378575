using Swarm.Formats.Pegasus.Planning;
using Swarm.Model;
using Swarm.Plugins.Pegasus;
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
        if (!plan.Workflows.Any(outputs => UrlsIn(outputs).Any()))
        {
            return frozen;
        }

        ActivitySpec[] all = WithUploads(planned.Activities, plan.WorkflowOf, ActivityList.MaxNameLength);
        CampaignGraph graph = CampaignGraph.Create(planned.Id, planned.Name, all, planned.Files, planned.Settings);
        return frozen with { Graph = graph, Bytes = CampaignBytes.Encode(graph) };
    }

    /// <summary>The same for the activities of a sub-workflow that a job has generated.</summary>
    /// <exception cref="FormatException">A file's name cannot be part of a URL.</exception>
    internal static IReadOnlyList<ActivitySpec> AddTo(IReadOnlyList<ActivitySpec> generated, Inheritance outer) =>
        outer is { UploadFolders: { } folders, UploadPlaces: { } places }
            ? WithUploads(generated, _ => new(folders, places, []), outer.MaxNameLength) : generated;

    private static ActivitySpec[] WithUploads(
        IReadOnlyList<ActivitySpec> specs, Func<string, WorkflowOutputs> workflowOf, int maxNameLength)
    {
        Dictionary<string, WorkflowOutputs> converters = specs
            .Select(spec => (spec.Expansion, Source: spec.Inputs is [{ Ref: DataRef.Output file }] ? file : null))
            .Where(one => one is { Expansion: not null, Source: not null })
            .ToDictionary(one => one.Source!.Activity, one => workflowOf(one.Expansion!.Join));
        return
        [
            .. specs.Select(spec => spec.Expansion is { } expansion ? AllowUploads(spec, workflowOf(expansion.Join))
                : converters.TryGetValue(spec.Name, out WorkflowOutputs? outputs) ? PassOn(spec, outputs) : spec),
            .. from spec in specs
               where !spec.IsIntermediate
               from output in spec.Outputs
               from name in NamesIn(spec, output)
               from url in workflowOf(spec.Name).PlacesOf(name).Where(OutputPlan.IsUrl)
               select UploadOf(spec, name, DataRef.Parse(url), spec.OptionalOutputs.Contains(output), maxNameLength),
        ];
    }

    private static IEnumerable<string> UrlsIn(WorkflowOutputs outputs) =>
        outputs.Folders.Concat(outputs.Places.Values.SelectMany(places => places)).Where(OutputPlan.IsUrl);

    // The owner signs for the URLs before any job has written the sub-workflow.
    private static ActivitySpec AllowUploads(ActivitySpec generator, WorkflowOutputs outputs) =>
        generator.Expansion is { Bounds: { } bounds } expansion
            ? generator with
            {
                Expansion = expansion with { Bounds = bounds with { Data = [.. bounds.Data.Union(UrlsIn(outputs))] } },
            }
            : generator;

    // Only the activity that imports a generated sub-workflow learns which files that has.
    private static ActivitySpec PassOn(ActivitySpec converter, WorkflowOutputs outputs)
    {
        if (!UrlsIn(outputs).Any())
        {
            return converter;
        }

        Inheritance inheritance = Inheritance.Parse(converter.Options.Values.Single()) with
        {
            UploadFolders = [.. outputs.Folders.Where(OutputPlan.IsUrl)],
            UploadPlaces =
                outputs.Places.ToDictionary(file => file.Key, file => Array.FindAll(file.Value, OutputPlan.IsUrl)),
        };
        return converter with
        {
            Options = new Dictionary<string, string> { [PegasusConversion.ContextOption] = inheritance.ToJson() },
        };
    }

    // An activity that stages out declares the top folders of its files, which are its inputs.
    private static IEnumerable<string> NamesIn(ActivitySpec spec, DataRef output) => JobPlanner.IsForwarder(spec)
        ? spec.Inputs.Select(input => input.Name).Where(name => RefPath.IsWithin(name, output.BaseName))
        : [output.BaseName];

    private static ActivitySpec UploadOf(
        ActivitySpec producer, string name, DataRef url, bool isOptional, int maxNameLength)
    {
        string hash = Digest.Of(System.Text.Encoding.UTF8.GetBytes($"{producer.Name} {url}")).Short;
        ActivitySpec upload = JobPlanner.Forwarder(
            ActivityList.Fit($"upload_{RefPath.BaseName(name)}_{hash}", maxNameLength),
            [new ActivityInput(new DataRef.Output(producer.Name, name), url.BaseName)]);
        return upload with { Outputs = [url], OptionalOutputs = isOptional ? [url] : [], IsIntermediate = true };
    }
}
