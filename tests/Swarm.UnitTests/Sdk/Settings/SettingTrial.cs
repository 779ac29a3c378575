using Swarm.Agent.Control.Campaigns;
using Swarm.Agent.Execution.PluginCalls;
using Swarm.Core.Authorisation;
using Swarm.Core.Local.Sites;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Queries;
using Swarm.Core.State.Ledger;
using Swarm.Core.State.Sites;
using Swarm.Core.Views;
using Swarm.Model;
using Swarm.Protocol;
using Swarm.Sdk;
using Swarm.Sdk.Authoring;
using Swarm.Simulation;
using Swarm.UnitTests.Core;
using Swarm.UnitTests.Triggers;

namespace Swarm.UnitTests.Sdk.Settings;

/// <summary>
/// Takes an activity with a setting from the SDK through the checks of a submission to the spec that its place runs.
/// The swarm has one agent, and a linked site with the same capabilities.
/// </summary>
internal sealed class SettingTrial
{
    private const string Subject = "it";
    private const string Site = "hpc";

    private static readonly SettingCheck s_check = new(new PluginCatalog([]));

    private static readonly Capabilities s_offer = new(
        ["shell", "python", "function", "map", "slurm", "lsf", Expansion.Plugin, "conda", "modules", "registry"],
        ["gpu", new InstrumentUse("z").Tag], [],
        new Resources(4000, 1L << 32, 1), 1000);

    private readonly LogBuilder _log = new();
    private readonly CoreQueries _queries;
    private readonly CoreQueries _withWorkers;

    internal SettingTrial(int siteProtocol = ProtocolVersion.Latest)
    {
        SiteTrust trust = new("", 1, [Digest.Of([1])]);
        SiteRequest link = new(SiteVerb.Link, Site, default)
        {
            OwnName = "lab",
            Terms = new SiteTerms(4000, 10, 0, SiteTerms.MinReclaimMicros),
            Pin = trust.Authority,
        };
        Capabilities remote = s_offer with { Allow = new AllowPolicy([new AllowRule(["*@lab"])]) };
        PublicKey key = FakeSignatures.KeyOf(AgentId.Parse("a"));
        _log.Read("a", new LogEntry.Founded(Digest.Of([0]), SwarmRules.Default, key, "a:1", s_offer)
        {
            Protocol = ProtocolVersion.Latest,
        });
        _log.Read("a", new LogEntry.SiteRequested(link, trust));
        _log.Read("a", new LogEntry.SiteReported(Site, SiteEvent.Connected)
        {
            Offer = new SiteOffer([(AgentId.Parse("node"), remote)], 4000, []) { Protocol = siteProtocol },
        });
        CoreDriver observer = new(seed: 1, "observer");
        _ = observer.Read(_log.Log);
        _queries = observer.Core.Queries;

        LogBuilder lending = new();
        WorkerOffer workers = new([new WorkerShape("g", s_offer.Resources)], s_offer.Resources, IsExclusive: true);
        lending.Read("a", _log.Log[0].Event);
        lending.Read("a", new LogEntry.WorkersOffered(new Incarnation(lending.Log[0].Sequence), workers));
        observer = new CoreDriver(seed: 1, "observer");
        _ = observer.Read(lending.Log);
        _withWorkers = observer.Core.Queries;
    }

    /// <summary>Adds the activity of a name, with the output <c>out</c>.</summary>
    internal Func<Campaign, string, Activity> Create { get; init; } =
        (scope, name) => scope.Step(name).Run("tool").Writes("out");

    /// <summary>The campaign as the log has it, and the warnings of its dispatch.</summary>
    /// <param name="setting">Null for an activity without any.</param>
    /// <exception cref="CampaignInvalidException">It is refused.</exception>
    internal async Task<(CampaignGraph Graph, string[] Warnings)> DispatchAsync(Place place, Setting? setting)
    {
        FrozenCampaign frozen = await Build(place, setting).FreezeAsync(default);
        CampaignGraph graph = CampaignCodec.Decode(frozen.Bytes);
        if (place == Place.Trigger)
        {
            TriggerFiring firing = new(TriggerSamples.Define(TriggerSamples.Folder), 0, 1, 0)
            {
                Files = [new TriggerFile("new", 0, 0)],
            };
            graph = TriggerTemplate.Instantiate(graph, firing);
        }

        s_check.Require(graph);
        CoreQueries queries = place == Place.Worker ? _withWorkers : _queries;
        if (Unplaceable.In(graph, CampaignOwner.Local, queries) is [var problem, ..])
        {
            throw new CampaignInvalidException([new CampaignProblem(Subject, problem, "change the campaign")]);
        }

        return (graph, [.. frozen.Warnings, .. s_check.WarningsFor(graph)]);
    }

    /// <summary>The activity as its place runs it. A block is its join and its generator.</summary>
    internal static ActivitySpec[] RunBy(Place place, CampaignGraph graph) => place switch
    {
        Place.Block => [.. graph.Activities.Where(spec => spec.Name is Subject or $"{Subject}.expand")],
        Place.Body => [Expander.Grow(graph, IndexOf(graph, "each.expand"), new(["item"])).Activities[^1]],
        Place.Site => [Delegate(graph)],
        _ => [graph.Activities[IndexOf(graph, Subject)]],
    };

    /// <summary>Whether the scheduler would consider the linked site for an activity that can run here.</summary>
    internal bool MayLeave(CampaignGraph graph)
    {
        _log.Read("a", new LogEntry.CampaignSubmitted(graph, Digest.Of([1])) { Owner = CampaignOwner.Local });
        CampaignRecord campaign = _log.State.Ledger.Find(graph.Id)!;
        return new SiteCosts(_log.Settings, _log.State, _ => null)
            .FinishMicros(_log.State.Sites.Find(Site)!, campaign, IndexOf(graph, Subject), isOptional: true) > 0;
    }

    private Campaign Build(Place place, Setting? setting)
    {
        Campaign campaign = new("c");
        Activity source = campaign.Step("source").Run("tool").Writes("list", "image");
        Activity other = campaign.Step("other").Run("tool").Writes("x", "y");

        // The scheduler keeps a brief activity at home anyway.
        Activity Program(Campaign scope) => Create(scope, Subject).Takes(TimeSpan.FromHours(1));
        Activity Configure(Activity activity)
        {
            setting?.Apply(activity, other);
            bool needsElements = place is Place.Map or Place.JobArray
                && !activity.Draft.Options.Keys.Any(option => option is "each" or "count");
            return needsElements ? activity.ForEach(2) : activity;
        }

        if (place == Place.Body)
        {
            campaign.ForEachLine("each", source.Output["list"], (body, _) => Configure(Program(body)));
            return campaign;
        }

        Configure(place switch
        {
            Place.Block => campaign.ForEachLine(
                Subject, source.Output["list"], (body, _) => body.Step("inner").Run("tool").Writes("out")),
            Place.Map => Program(campaign).By("map"),
            Place.Hook => Program(campaign).AsHook(HookEvent.End),
            Place.Trigger => Program(campaign).Reads(Trigger.File),
            Place.Job or Place.JobArray => Program(campaign).By("slurm"),
            Place.Container => Program(campaign).Reads(source.Output["image"])
                .With(CommonOptions.Container, $"{source.Output["image"]}"),
            Place.Site => Program(campaign).On($"site:{Site}"),
            Place.Function => campaign.Step(Subject).Call<double, double>(Math.Sqrt, 4).Activity.Writes("out")
                .Takes(TimeSpan.FromHours(1)),
            _ => Program(campaign),
        });
        return campaign;
    }

    private static ActivitySpec Delegate(CampaignGraph graph)
    {
        RunOrder order = new(
            new ActivityId(graph.Id, IndexOf(graph, Subject)), Attempt.First, graph,
            new Dictionary<int, ProducedOutput>());
        Delegation delegation = new(CampaignId.Parse("d"), Site, order);
        CampaignGraph sent = delegation.ToCampaign(order.Spec.Inputs.Index().Where(one => delegation.Provides(one.Item))
            .ToDictionary(one => one.Index, _ => new ProvidedOutputs(OutputManifest.Empty, null)));
        return CampaignCodec.Decode(CampaignCodec.Encode(sent)).Activities[^1];
    }

    private static int IndexOf(CampaignGraph graph, string name) =>
        graph.TryFind(name, out int index) ? index : throw new InvalidOperationException($"there is no '{name}'");
}
