using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Views;
using Swarm.Simulation.Checkers;
using Swarm.Simulation.Faults;
using Swarm.Simulation.Scenarios;
using Swarm.Simulation.World;

namespace Swarm.Simulation.Sites;

/// <summary>
/// Simulates two or three linked sites in step. Each is a whole simulated swarm with its own log, faults and checkers,
/// and the links between them fail too.
/// </summary>
public sealed class FederationSimulator
{
    private const long StepMicros = 100_000;
    private const long GraceMicros = 240_000_000;
    private const long AftermathMicros = 10_000_000;
    private const long CancelMicros = 60_000_000;

    private readonly ulong _seed;
    private readonly Simulator[] _sites;
    private readonly List<SimSiteLink> _links = [];

    /// <summary>Draws the sites, their work and their faults.</summary>
    /// <param name="seed">The random seed.</param>
    /// <param name="isStranding">
    /// Whether results stay unread at other sites, and are computed again only once when those are unreachable.
    /// </param>
    /// <param name="isResuming">Whether activities fail, have checkpoints and retry policies, and are reused.</param>
    public FederationSimulator(ulong seed, bool isStranding = false, bool isResuming = false)
    {
        _seed = seed;
        Rng rng = SimWorld.Stream(seed, 70);
        string[] names = [.. Enumerable.Range(0, 2 + (int)rng.Below(2)).Select(index => $"site-{index}")];

        // Work that is placed on a site would wait for ever if its link ended.
        bool isMortal = rng.Below(3) == 0;
        _sites =
        [
            .. names.Select((name, index) => Draw(rng, index, isMortal ? [] : [.. names.Except([name])], names))
                .Select((scenario, index) =>
                    isStranding ? Strand(scenario, names[(index + 1) % names.Length]) : scenario)
                .Select(scenario => isResuming ? Resume(scenario, rng) : scenario)
                .Select((scenario, index) => new Simulator(Rng.Mix(seed) + (ulong)index, new SimOptions
                {
                    Scenario = scenario,
                    Scale = new SimScale(scenario.Agents.Count, scenario.Agents.Count, 1, 1, MinFaultKinds: 0),
                    Protocol = seed % 8 == 7 ? ProtocolVersion.SandboxedGuests - 1 : ProtocolVersion.Latest,
                    HasSnapshots = seed % 2 == 0,
                    HasRetention = seed % 3 == 1,
                    MaxReleases = isStranding ? 1 : ReplayLimits.Default.MaxReleases,
                    IsUserSteady = isStranding,
                })),
        ];
        for (int one = 0; one < names.Length; one++)
        {
            for (int other = one + 1; other < names.Length; other++)
            {
                _links.Add(new SimSiteLink(
                    new SimGateway(_sites[one].World, names[one], names[other], rng),
                    new SimGateway(_sites[other].World, names[other], names[one], rng),
                    rng,
                    isMortal));
            }
        }

        foreach ((Simulator site, string name) in _sites.Zip(names))
        {
            if (isResuming)
            {
                site.World.Runs.Resume = new SimResume(site.World, rng);
                site.World.Agents[0].FailPermille = 200;
            }

            site.World.Runs.Fetches.Import = (process, order, producer) =>
                order.Owner.Site is not null ? ErrorCode.None
                : EndOf(name, order.Inputs[producer].Holder.Site!).Import(process);
            for (int number = 0; isStranding && number < 2; number++)
            {
                site.World.User.Cancel(StrandedId(number), CancelMicros);
            }
        }
    }

    /// <summary>How many results of other sites were accepted.</summary>
    public int Results => _sites.Sum(site => site.World.Monitor.Sites.Results);

    /// <summary>How many were refused because their attempt was closed.</summary>
    public int Fenced => _sites.Sum(site => site.World.Monitor.Sites.Fenced);

    /// <summary>How many attempts were taken back.</summary>
    public int Reclaimed => _sites.Sum(site => site.World.Monitor.Sites.Reclaimed);

    /// <summary>How many of those had a lease.</summary>
    public int Expired => _sites.Sum(site => site.World.Monitor.Sites.Expired);

    /// <summary>How many campaigns of other sites' sandboxed users were admitted.</summary>
    public int Sandboxed => _sites.Sum(site => site.World.Monitor.Sites.Sandboxed);

    /// <summary>How many results of other sites were reused.</summary>
    public int Reused => _sites.Sum(site => site.World.Monitor.Hosting.Reused);

    /// <summary>How many hosted campaigns were deleted.</summary>
    public int Released => _sites.Sum(site => site.World.Monitor.Hosting.Released);

    /// <summary>Runs until all campaigns of all sites have ended.</summary>
    /// <exception cref="SimulationException">A safety or liveness check failed.</exception>
    public void Run()
    {
        foreach (Simulator site in _sites)
        {
            site.World.Begin();
            foreach (Fault fault in site.Plan.Faults)
            {
                fault.Plan(site.World);
            }
        }

        long limit = _sites.Max(site => site.Plan.EndMicros) + GraceMicros;
        for (long now = StepMicros; _sites.Any(site => !site.World.User.IsDone || site.World.User.Ended < 2);
            now += StepMicros)
        {
            if (now > limit)
            {
                Simulator late = _sites.First(site => !site.World.User.IsDone || site.World.User.Ended < 2);
                throw late.World.Monitor.Violation($"federation {_seed} has campaigns that do not end: {Stuck(late)}");
            }

            Array.ForEach(_sites, site => site.Rest(now - site.ElapsedMicros));
            _links.ForEach(link => link.Step(now));
        }

        // The retention also gets to the last campaigns.
        Array.ForEach(_sites, site => site.Rest(AftermathMicros));
    }

    private static string Stuck(Simulator site)
    {
        SimProcess process = site.World.Agents.Select(agent => agent.Process!).First(one => one.IsUp);
        return string.Join("; ", (
            from id in process.Core.Queries.Campaigns
            let campaign = process.Core.Queries.Find(id)!
            from index in Enumerable.Range(0, campaign.Graph.Activities.Count)
            where campaign.Activity(index).State is var state && !state.IsFinal() && state != ActivityState.Created
            select $"{id}/{index}: {string.Join(", ", process.Core.Queries.Explain(id, index, process.LocalNow))}")
            .Take(3));
    }

    private static Scenario Draw(Rng rng, int site, string[] places, string[] names)
    {
        AllowPolicy allow = new([new([AllowRule.AnyUser, .. names.Select(name => $"*@{name}")])]);
        string[] plugins = ["noop", .. places.Select(other => SiteChecker.ForeignPlugin + other)];
        Capabilities[] agents =
        [
            .. Enumerable.Range(0, 1 + (int)rng.Below(4)).Select(_ =>
                new Capabilities(plugins, [], [], new Resources(1000 * (1 + (int)rng.Below(2)), 1L << 30), 1000)
                {
                    Allow = allow,
                }),
        ];
        return new Scenario(
            names[site], agents, [.. Enumerable.Range(0, 2).Select(i => ((double)rng.Below(15), DrawCampaign(i)))]);

        LogEntry.CampaignSubmitted DrawCampaign(int number)
        {
            LogEntry.CampaignSubmitted plain = Workload.Draw(rng, (10 * site) + number, 10 + (int)rng.Below(25));
            ActivitySpec[] activities =
            [
                .. plain.Graph.Activities.Select(spec => spec with { ExpectedTime = 3 * spec.ExpectedTime })
                    .Select((spec, i) => i % 3 == 0 ? spec with { Lease = TimeSpan.FromSeconds(i % 12) } : spec)
                    .Select(spec => rng.Below(6) switch
                    {
                        0 => spec with { StaysAtSite = true },
                        1 when places.Length > 0 =>
                            spec with { Placement = new() { Site = places[rng.Below(places.Length)] } },
                        2 when places.Length > 1 => spec with { Plugin = SiteChecker.ForeignPlugin + names[site] },
                        _ => spec,
                    }),
            ];
            return plain with
            {
                Graph = CampaignGraph.Create(plain.Graph.Id, plain.Graph.Name, activities, []),
                Owner = CampaignOwner.Local,
            };
        }
    }

    // The second campaign is the first once more, and resumes it.
    private static Scenario Resume(Scenario scenario, Rng rng)
    {
        ActivitySpec[] specs =
        [
            .. scenario.Campaigns[0].Entry.Graph.Activities.Select(spec => rng.Below(3) switch
            {
                0 => spec with { IsRepeatable = true },
                1 => spec with { Resources = new(1000), Checkpoint = new(["state"]) },
                _ => spec with { Resources = new(1000, 1 << 20), RetryPolicy = SimResume.Policy },
            }).Select(spec => spec with { Retries = 5 }),
        ];
        CampaignSettings[] settings = [new(), new() { ResumeFrom = scenario.Campaigns[0].Entry.Graph.Id }];
        return scenario with
        {
            Campaigns =
            [
                .. scenario.Campaigns.Select((one, i) => (one.AtSeconds + (25 * i), one.Entry with
                {
                    Graph = CampaignGraph.Create(one.Entry.Graph.Id, "resumed", specs, [], settings[i]),
                })),
            ],
        };
    }

    private static CampaignId StrandedId(int number) => CampaignId.Parse($"stranded{number}");

    // No agent can run the reader, so the campaign ends only if the producer fails or the user cancels it.
    private static Scenario Strand(Scenario scenario, string other)
    {
        ActivitySpec producer = new()
        {
            Name = "a0",
            Plugin = "noop",
            Outputs = [new DataRef.Relative("xa0")],
            Placement = new() { Site = other },
            ExpectedTime = TimeSpan.FromMilliseconds(100),
            TimeLimit = TimeSpan.FromSeconds(5),
        };
        ActivitySpec reader = new()
        {
            Name = "a1",
            Plugin = "absent",
            Inputs = [new ActivityInput(new DataRef.Output("a0", "xa0"), "a0")],
            StaysAtSite = true,
        };
        return scenario with
        {
            Campaigns =
            [
                .. scenario.Campaigns.Select((one, number) => (one.AtSeconds, one.Entry with
                {
                    Graph = CampaignGraph.Create(StrandedId(number), "stranded", [producer, reader], []),
                })),
            ],
        };
    }

    private SimGateway EndOf(string own, string other) =>
        _links.First(
            link => link.Ends.All(end => end.Name == own || end.Name == other)).Ends.First(end => end.Name == own);
}
