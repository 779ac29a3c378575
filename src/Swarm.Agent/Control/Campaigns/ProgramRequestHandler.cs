using System.Runtime.CompilerServices;
using Swarm.Agent.Runtime;
using Swarm.Agent.Wire;
using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Queries;
using Swarm.Protocol;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Agent.Control.Campaigns;

/// <summary>Handles the requests of the program of an open campaign (docs/design/programs.md).</summary>
internal sealed class ProgramRequestHandler(
    LocalAgentInfo facts,
    ICoreReader reader,
    SubmissionHandler submissions,
    SettingCheck settings,
    ReadBarrier barrier,
    CampaignWatch watch)
{
    private const int PageSize = 4096;

    /// <param name="request">The request.</param>
    /// <param name="caller">The campaign's owner.</param>
    /// <param name="hosted">The attempt at this agent that runs the program; null if the owner has signed.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    internal async Task<V1.AppendReply> AppendAsync(
        V1.AppendRequest request, CampaignOwner caller, RunOrder? hosted, CancellationToken cancellationToken)
    {
        LogEntry.CampaignAppended entry = Decode(request.AppendDigest is { } digest
            ? await submissions.ReadUploadAsync(ModelCodec.Decode(digest), caller, cancellationToken)
            : request.Append.Memory);
        CampaignAppend append = entry.Append;
        if (hosted?.Activity.Campaign is { } own && own != append.Campaign)
        {
            throw new SwarmException(ErrorCode.NotAllowed, $"the program of {own} can add only to that campaign");
        }

        // The append before may have gone to another agent.
        if (!await reader.QueryAsync((core, _) => IsNext(core.Queries, append), cancellationToken))
        {
            await barrier.WaitAsync("", cancellationToken);
        }

        if (await reader.QueryAsync(
            (core, _) => Before(core.Queries, append, caller, hosted is null), cancellationToken)
            is not var (graph, owner, site))
        {
            return new V1.AppendReply();
        }

        IReadOnlyList<string> warnings = [];
        if (append is not { Activities.Count: 0, Files.Count: 0 })
        {
            graph = Appender.Grow(graph, SiteReferences.SeenFrom(site, append), isSigned: hosted is null);
            Require(graph);
            warnings = await submissions.PrepareAsync(
                new CampaignDocument(entry.Bytes, entry.Body, graph) { Owner = owner },
                new V1.SubmitRequest { ShellVariables = { hosted is null ? request.ShellVariables : [] } },
                cancellationToken);
        }

        entry = hosted is null ? entry with { Requester = submissions.Authenticate(entry.SignedText, request.Order) }
            : entry with { Attempt = hosted.Attempt };
        return await submissions.AppendAsync(entry, cancellationToken) is { } reason && await reader.QueryAsync(
            (core, _) => Before(core.Queries, append, caller, hosted is null), cancellationToken) is not null
                ? throw new SwarmException(ErrorCode.CampaignInvalid, $"the steps were not added: {reason}")
                : new V1.AppendReply { Warnings = { warnings } };
    }

    internal async IAsyncEnumerable<V1.ProgramPage> ReadAsync(
        V1.ProgramRequest request, CampaignOwner caller, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        (V1.ProgramPage first, CampaignGraph graph, EarlierEnds? earlier, long[] kinds) = await reader.QueryAsync(
            (core, _) =>
            {
                // A new id may be the beginning of another, or a name.
                CampaignQueries found =
                    CampaignId.TryParse(request.Campaign, out CampaignId id) && core.Queries.HeaderOf(id) is not null
                        ? CampaignSelector.Campaign(core.Queries, id.Text)
                        : throw new SwarmException(ErrorCode.UnknownCampaign, "there is no campaign with this id");
                CampaignAccess.Require(caller, found, "continue it");
                ProgramProgress program = found.Header.Program;
                V1.ProgramPage state = new()
                {
                    State = (V1.ProgramState)program.State,
                    Appends = program.Appends,
                    Writer = program.Writer,
                    InSwarm = program.IsInSwarm,
                    Name = found.Graph.Name,
                    LastChange = found.Header.LastChange,
                    KeepsSeen = core.Queries.Protocol >= ProtocolVersion.SeenResults,
                    LooseCleanUp = request.AsPast ? found.LooseCleanUp ?? "" : "",
                    FullerPast = request.AsPast ? EarlierEnds.FindFuller(core.Queries, found)?.Text ?? "" : "",
                    Stopping = found.IsStopping,
                };
                return (state, found.Graph, request.OnlyState ? null : new EarlierEnds(core.Queries, found),
                    request is { AsPast: true, OnlyState: false } ? EarlierEnds.KindsIn(found) : []);
            },
            cancellationToken);
        yield return first;
        if (earlier is null)
        {
            yield break;
        }

        foreach ((int Index, ActivitySpec Item)[] steps in
            graph.Activities.Index().Where(one => one.Item.Declaration != 0).Chunk(PageSize))
        {
            yield return new V1.ProgramPage
            {
                Steps = { steps.Select(step => step.Item.Name) },
                Declarations = { steps.Select(step => step.Item.Declaration) },
                Horizons = { steps.Select(step => step.Item.Horizon) },
                Decisions =
                {
                    steps.Where(_ => request.AsPast)
                        .Select(step => kinds[step.Index] == 1 ? StepDecision.Of(step.Item) : kinds[step.Index]),
                },
            };
        }

        foreach (CarriedFile[] files in graph.Files.Chunk(PageSize / 8))
        {
            yield return new V1.ProgramPage { Files = { files.Select(ActivityWriter.Write) } };
        }

        foreach (V1.ProgramPage page in earlier.ToPages(watch))
        {
            yield return page;
        }
    }

    private static bool IsNext(CoreQueries queries, CampaignAppend append) =>
        queries.HeaderOf(append.Campaign)?.Program.Appends == append.Number - 1;

    /// <summary>The campaign that an append would extend; null if it has that append.</summary>
    /// <exception cref="SwarmException">It cannot take the append.</exception>
    private static (CampaignGraph Graph, CampaignOwner Owner, string Site)? Before(
        CoreQueries queries, CampaignAppend append, CampaignOwner caller, bool isSigned)
    {
        CampaignQueries campaign = CampaignSelector.Campaign(queries, append.Campaign.Text);
        ProgramProgress program = campaign.Header.Program;
        return caller.VerificationError is not null || caller.Name != campaign.Owner.Name
                ? throw new SwarmException(
                    ErrorCode.NotAllowed,
                    $"only {campaign.Owner}, who owns the campaign, may add to it; you are {caller}")
            : (program.Appends, program.Writer) == (append.Number, append.Writer) ? null
            : program.State == ProgramState.Canceled
                ? throw new SwarmException(ErrorCode.Canceled, $"campaign {append.Campaign} was canceled")
            : !program.IsOpen ? throw Conflict("is closed, and takes no more steps")
            : program.Appends >= append.Number || (isSigned && program.IsInSwarm)
                ? throw Conflict("is being continued by another run of its program")
            : program.Appends < append.Number - 1
                ? throw new SwarmException(ErrorCode.NotReady, "the agent is behind the log; try again soon")
            : (campaign.Graph, campaign.Owner, queries.Sites.Name);

        SwarmException Conflict(string what) => new(
            ErrorCode.CampaignConflict,
            $"campaign {append.Campaign} {what}; follow it with 'swarm campaign watch {append.Campaign}'");
    }

    private LogEntry.CampaignAppended Decode(ReadOnlyMemory<byte> bytes)
    {
        UnknownFields.RequireNone<V1.CampaignAppend>(
            bytes, V1.CampaignAppend.Descriptor, $"agent {facts.Agent} (version {LocalAgentInfo.Version})");
        try
        {
            return AppendEntryCodec.Read(bytes);
        }
        catch (FormatException bad)
        {
            throw new SwarmException(ErrorCode.CampaignInvalid, $"The bytes are not an append: {bad.Message}", bad);
        }
    }

    private void Require(CampaignGraph grown)
    {
        MetadataLimits.Require(grown);
        settings.Require(grown);
        List<CampaignProblem> problems =
        [
            .. WebhookAddress.ProblemsIn(grown.Latest.SelectMany(one => one.WithBodies())),
            .. grown.Latest.Where(one => TriggerInputs.In([one]).Any()).Take(1).Select(
                one => new CampaignProblem(one.Name, "it reads the files of a trigger", Appender.TriggerRemedy)),
        ];
        if (problems.Count > 0)
        {
            throw new CampaignInvalidException(problems);
        }
    }
}
