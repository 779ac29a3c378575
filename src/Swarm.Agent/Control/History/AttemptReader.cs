using System.Runtime.CompilerServices;
using Swarm.Agent.Control.Campaigns;
using Swarm.Agent.Control.Data;
using Swarm.Agent.Platform;
using Swarm.Agent.Programs;
using Swarm.Agent.Runtime;
using Swarm.Agent.Staging.Inputs;
using Swarm.Agent.Storage.Workspaces;
using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Core.Queries;
using Swarm.Plugins;
using Swarm.Protocol;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Agent.Control.History;

/// <summary>
/// Answers one request for an attempt that a client recreates. Paths, arguments and variables come from the code that
/// prepares real attempts. No input is fetched.
/// </summary>
internal sealed class AttemptReader(
    AgentId self,
    ICoreReader reader,
    CampaignWatch watch,
    AgentFolders folders,
    OutputPageReader outputs,
    ContentAccess access)
{
    private const int PageBytes = 1 << 20;
    private const int FilesPerPart = 200;

    private readonly Dictionary<int, (ManifestIndex? Files, string Problem)> _manifests = [];

    internal async IAsyncEnumerable<V1.AttemptPage> ReadAsync(
        V1.AttemptRequest request, CampaignOwner caller, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        if (request.Folder is not ['/', _, ..] || request.Folder.Contains('\0'))
        {
            throw new SwarmException(
                ErrorCode.BadReference, $"'{Printable.Of(request.Folder)}' is no folder; give an absolute path");
        }

        Found found = await reader.QueryAsync((core, _) => Find(core.Queries, request, caller), cancellationToken);
        Workspace workspace = new(folders, found.Order, request.Folder);
        List<Listed> inputs = [];
        foreach (ActivityInput input in found.Order.Spec.Inputs)
        {
            inputs.Add(await ListAsync(input, found, cancellationToken));
        }

        access.Grant(caller, inputs.SelectMany(input => input.Files).Select(file => file.Digest!.Value));
        yield return new V1.AttemptPage { Setup = SetupOf(workspace, found, inputs) };

        // As in a real workspace, no file is older than one that it was made from.
        Dictionary<(int, int), int> ranks = inputs
            .SelectMany(input => input.Files.Select(file => (input.Depth, file.WriteOrder)))
            .Distinct().Order().Index().ToDictionary(one => one.Item, one => one.Index);
        (V1.AttemptPage page, int sizeBytes) = (new(), 0);
        foreach (V1.AttemptInput part in inputs.SelectMany(input => PartsOf(input, workspace, found.Agent, ranks)))
        {
            page.Inputs.Add(part);
            sizeBytes += part.CalculateSize();
            if (sizeBytes >= PageBytes)
            {
                yield return page;
                (page, sizeBytes) = (new(), 0);
            }
        }

        yield return page;
    }

    private static V1.AttemptSetup SetupOf(Workspace workspace, Found found, List<Listed> inputs)
    {
        ActivitySpec spec = workspace.Order.Spec;
        StagedInput[] staged =
        [
            .. inputs.Select(
                one => new StagedInput(one.Input.Ref, InputPlacer.TopsOf(workspace, one.Input, one.Files))),
        ];
        string Relative(string path) => Path.GetRelativePath(workspace.Root, path);
        string[] secrets =
        [
            .. EnvironmentOptions.SecretsOf(spec).Select(secret => secret.Variable).Union(spec.Environment
                .Where(one => !one.Key.StartsWith("SWARM_", StringComparison.Ordinal)
                    && ExportRedactor.IsSecret(one.Key, one.Value))
                .Select(one => one.Key)),
        ];
        V1.AttemptSetup setup = new()
        {
            Activity = spec.Name,
            Plugin = spec.Plugin,
            Arguments =
            {
                spec.Options.ContainsKey(Placeholders.ShellOption)
                    ? spec.Arguments : spec.Arguments.Select(new ArgumentExpansion(workspace, staged).Expand),
            },
            SecretVariables = { secrets },
            AgentDir = Relative(workspace.AgentDir),
            WorkingDir = Relative(workspace.WorkingDir),
            OutputDir = Relative(workspace.OutputDir),
            Outputs = { workspace.Outputs.Select(place => Relative(place.WorkPath)) },
            StandardInput = spec.StandardInput ?? "",
            StandardOutput = spec.StandardOutput ?? "",
            StandardError = spec.StandardError ?? "",
            Software = found.Software,
        };
        ActivityWriter.WritePairs(spec.Options, setup.Options);
        ActivityWriter.WritePairs(
            new RunEnvironment(found.Agent).Of(workspace, Math.Max(1, (int)spec.Resources.Cores), [])
                .ExceptBy(secrets, variable => variable.Key).ToDictionary(),
            setup.Variables);
        return setup;
    }

    private static IEnumerable<V1.AttemptInput> PartsOf(
        Listed listed, Workspace workspace, AgentId agent, Dictionary<(int, int), int> ranks)
    {
        ActivityInput input = listed.Input;
        foreach (PlannedFile[] files in listed.Files.Chunk(FilesPerPart).DefaultIfEmpty([]))
        {
            V1.AttemptInput part = new()
            {
                Reference = input.Ref is DataRef.Folder folder
                    ? InCampaign(folder, workspace.Order, agent) : ActivityWriter.TextOf(input.Ref),
                Name = input.Name,
                Executable = input.Executable,
                IsListed = input.Ref is DataRef.Relative or DataRef.Output,
                IsFtp = listed.IsFtp,
                Problem = listed.Problem,
                Files = { files.Select(file => ModelCodec.Encode(EntryOf(file))) },
            };
            foreach (string target in part.IsListed ? files.Select(file => file.Target) : [input.Name])
            {
                if (AgentDirPaths.Of(workspace, input, target) is { } path)
                {
                    part.AgentDirPaths[target] = path;
                }
            }

            yield return part;
        }

        OutputFile EntryOf(PlannedFile file) => file.IsDirectory ? OutputFile.EmptyDirectory(file.Target)
            : new(file.Target, file.SizeBytes, file.Digest!.Value, file.Executable)
            {
                WriteOrder = ranks[(listed.Depth, file.WriteOrder)],
            };
    }

    // What no activity produces is read from the campaign's folder at the agent of the attempt.
    private static string InCampaign(DataRef.Folder folder, RunOrder order, AgentId agent) =>
        $"{agent}://{RefPath.Campaigns}/{order.Activity.Campaign}/"
        + (folder.Root == NamedFolder.AgentDir ? folder.Path : RefPath.Join(Slug.Of(order.Spec.Name), folder.Path));

    private Found Find(CoreQueries queries, V1.AttemptRequest request, CampaignOwner caller)
    {
        CampaignQueries campaign = CampaignSelector.Campaign(queries, request.Campaign);
        CampaignAccess.Require(caller, campaign, "debug its activities");
        int index = CampaignSelector.Activity(campaign, request.Activity);
        RunOrder order = campaign.OrderOf(index);
        return new Found(
            order,
            campaign.Activity(index).Agent is { IsSite: false } agent ? agent : self,
            order.Inputs.Keys.ToDictionary(
                parent => parent,
                parent => campaign.Activity(parent) with { Outputs = campaign.InputFrom(index, parent) }),
            watch.HistoryOf(order.Activity).Select(change => change.Figures?.Environment)
                .LastOrDefault(software => software is [_, ..]) ?? "");
    }

    private async Task<Listed> ListAsync(ActivityInput input, Found found, CancellationToken cancellationToken)
    {
        if (input.Ref is DataRef.At at && await new FtpReferences(reader).UrlOfAsync(at, cancellationToken) is not null)
        {
            return new Listed(input, [], IsFtp: true);
        }

        CampaignGraph graph = found.Order.Graph;
        if (input.Ref is not DataRef.Output output || !graph.TryFind(output.Activity, out int producer))
        {
            return new Listed(
                input, input.Ref is DataRef.Relative bundled ? InputPlanner.SelectFiles(bundled, input, graph) : []);
        }

        if (!_manifests.TryGetValue(producer, out (ManifestIndex? Files, string Problem) manifest))
        {
            manifest = _manifests[producer] =
                await ReadManifestAsync(output.Activity, found.Producers[producer], cancellationToken);
        }

        try
        {
            return manifest.Files is null ? new Listed(input, [], Problem: manifest.Problem) : new Listed(
                input,
                InputPlanner.SelectFiles(output, input, manifest.Files, graph.Activities[producer]),
                ActivityDepths.Of(graph, producer));
        }
        catch (StagingEndedException ended) when (ended.Outcome is ActivityOutcome.Failed absent)
        {
            return new Listed(input, [], Problem: absent.Message);
        }
    }

    private async Task<(ManifestIndex? Files, string Problem)> ReadManifestAsync(
        string name, ActivitySnapshot producer, CancellationToken cancellationToken)
    {
        try
        {
            return producer is { Outputs: null, State: not ActivityState.Completed }
                ? (null, DataRequestHandler.DescribeMissingFile(name, producer.State, []))
                : (new ManifestIndex(await outputs.FilesAsync(producer, cancellationToken)), "");
        }
        catch (SwarmException lost)
        {
            return (null, lost.Message);
        }
    }

    private sealed record Found(
        RunOrder Order, AgentId Agent, Dictionary<int, ActivitySnapshot> Producers, string Software);

    private sealed record Listed(
        ActivityInput Input, List<PlannedFile> Files, int Depth = 0, string Problem = "", bool IsFtp = false);
}
