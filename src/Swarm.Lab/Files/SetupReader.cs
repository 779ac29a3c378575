using Swarm.Formats.Yaml;

namespace Swarm.Lab.Files;

/// <summary>Reads the set-up of one case.</summary>
internal static class SetupReader
{
    private const int MaxAgents = 1000;

    // A site can have 64 links.
    private const int MaxLinkedSites = 65;

    // The lab sets these itself, and its faults and its clean-up rely on them.
    private static readonly string[] s_reserved =
        ["name", "state", "socket", "listen", "port", "advertise", "join", "through", "lab", "fabric.root", "pool.url"];

    internal static string[] Keys { get; } =
    [
        "sites", "agents", "state", "workload", .. AgreementReader.Keys, .. ModelReader.Keys, "settings", "faults",
        "timeout", "overlay",
    ];

    /// <summary>The set-up, and the file that has its workload, if any. After errors, it must not be used.</summary>
    internal static (Setup Setup, WorkloadFile? File) Read(YamlSection root)
    {
        root.Allow([.. Keys, "name", "description", "backend", "seeds", "sweep", "cases", "published", "differences"]);
        SiteMap sites = SitesReader.Read(root);
        YamlSection? overlay = root.Section("overlay");
        if (overlay is not null && !root.Has("agents"))
        {
            foreach (string key in Keys.Except(["sites", "overlay"]).Where(root.Has))
            {
                root.Error(key, $"'{key}' has no effect on an overlay without agents", "remove it, or add 'agents'");
            }

            return (new Setup(sites, [], new()) { Overlay = OverlayOf(overlay) }, null);
        }

        root.Require("agents", "10");
        root.Require("workload", "{jobs: 100, duration: 1s}");
        List<AgentSetup> agents = AgentsOf(root, sites);
        (WorkloadSetup workload, WorkloadFile? file) =
            root.Section("workload") is { } work ? WorkloadReader.Read(work, agents) : (new(), null);
        Setup setup = new(sites, agents, workload)
        {
            Agreement = AgreementReader.Read(root),
            Rings = overlay is null ? null : RingsOf(overlay),
            Model = ModelReader.Read(root),
            Settings = [.. SettingsOf(root.Section("settings"))],
        };
        setup = setup with
        {
            State = StateOf(root, [.. setup.UsedSites]),
            Workload = workload with { At = WorkloadReader.ReadSites(root.Section("workload"), setup) },
            Timeout = root.Duration("timeout") ?? setup.Timeout,
        };
        if (setup.Timeout == TimeSpan.Zero)
        {
            root.Error("timeout", "'timeout' is zero", "write how long a run may take, such as 10m");
        }

        FaultSetup[] faults = [.. root.Sections("faults").Select(fault => FaultReader.Read(fault, setup))];
        return (setup with { Faults = faults }, file);
    }

    private static List<AgentSetup> AgentsOf(YamlSection root, SiteMap sites)
    {
        List<AgentSetup> agents = [];
        int[] atSite = new int[sites.Names.Count];
        int next = 0;
        IEnumerable<YamlSection?> groups = root.Take("agents") switch
        {
            { Items: not null } => (IEnumerable<YamlSection?>)root.Sections("agents"),
            { Entries: not null } => [root.Section("agents")],
            _ => [null],
        };
        foreach (YamlSection? group in groups.TakeWhile(_ => agents.Count <= MaxAgents))
        {
            group?.Allow("count", "site", "cores", "memoryMib", "speed", "bandwidth", "tags");
            int count = (group is null ? root.Whole("agents", 1, MaxAgents) : group.Whole("count", 1, MaxAgents)) ?? 1;
            int fixedSite = sites.Names.ToList().IndexOf(group?.Choice("site", sites.Names) ?? "");
            string[] tags = group?.Texts("tags") ?? [];
            if (!tags.All(tag => AgentId.TryParse(tag, out _)))
            {
                group!.Error("tags", "a tag is not a valid name", "use a-z, 0-9, '-' and '_'");
            }

            AgentSetup model = new(
                "", 0, group?.Whole("cores", 1, 1024) ?? 2, group?.Whole("memoryMib", 64, 1 << 24) ?? 8192,
                group?.Number("speed", 0.01, 100) ?? 1, []);
            model = model with { BytesPerSecond = group?.Bandwidth() ?? model.BytesPerSecond };
            for (int i = 0; i < count; i++)
            {
                int site = fixedSite >= 0 ? fixedSite : next++ % sites.Names.Count;
                string name = sites.Names[site];
                string[] own = [.. tags.Prepend(name).Distinct()];
                agents.Add(model with { Name = $"{name}-{++atSite[site]}", Site = site, Tags = own });
            }
        }

        if (agents.Count is 0 or > MaxAgents)
        {
            root.Error(
                "agents", agents.Count == 0 ? "there are no agents" : "there are too many agents",
                $"use 1 to {MaxAgents}");
        }

        if (agents.FirstOrDefault(agent => sites.Names.Contains(agent.Name)) is { } clash)
        {
            root.Error("sites", $"the site '{clash.Name}' has the name of another site's agent", "rename it");
        }

        return agents;
    }

    private static StateScope StateOf(YamlSection root, string[] sites)
    {
        StateScope state = root.Choice<StateScope>("state") ?? StateScope.Shared;
        if (state == StateScope.Local && sites.Length is < 2 or > MaxLinkedSites)
        {
            root.Error(
                "state", $"'state: local' needs agents at 2 to {MaxLinkedSites} sites, not at {sites.Length}",
                "change 'sites' or 'agents'");
        }
        else if (state == StateScope.Local && sites.FirstOrDefault(site => !SiteNames.IsValid(site)) is { } name)
        {
            root.Error("sites", $"{Diagnostics.Quote(name)} cannot name a linked site", $"use {SiteNames.Form}");
        }

        return state;
    }

    private static IEnumerable<string> SettingsOf(YamlSection? section, string prefix = "") =>
        section?.All.SelectMany(entry => SettingsOf(section, entry, prefix + entry.Key)) ?? [];

    // Nested mappings and dotted keys mean the same, and a later one wins.
    private static IEnumerable<string> SettingsOf(YamlSection section, YamlEntry entry, string key)
    {
        if (s_reserved.Any(own => $"{key}.".StartsWith($"{own}.", StringComparison.OrdinalIgnoreCase)))
        {
            section.Error(entry.Key, $"the lab sets {Diagnostics.Quote(key)} itself", "remove it");
        }

        return entry.Value.Entries is not null ? SettingsOf(section.Section(entry.Key), $"{key}.")
            : entry.Value.Items is not null ? section.Texts(entry.Key).Select((item, i) => $"{key}.{i}={item}")
            : [$"{key}={section.Text(entry.Key)}"];
    }

    private static RingSetup RingsOf(YamlSection section)
    {
        string[] derived = ["nodes", "rings", "uniform"];
        section.Allow(["builder", "steps", .. derived]);
        foreach (string key in derived.Where(section.Has))
        {
            section.Error(key, $"'{key}' follows from 'agents' and 'sites'", "remove it");
        }

        return new RingSetup(section.Choice("builder", RingSetup.Builders) ?? "search", StepsOf(section));
    }

    private static int StepsOf(YamlSection section) => section.Whole("steps", 0, 10_000_000) ?? 10_000;

    private static OverlaySetup OverlayOf(YamlSection section)
    {
        section.Allow("builder", "nodes", "rings", "steps", "uniform");
        section.Require("nodes", "100");
        section.Require("rings", "3");
        (int least, int most) = section.Parse<(int, int)>(
            "uniform",
            "a range of whole milliseconds up to 1000, such as 1..10",
            text => text.Split("..") is [string low, string high] && int.TryParse(low, out int from)
                && int.TryParse(high, out int to) && from >= 1 && from <= to && to <= 1000 ? (from, to) : null)
                ?? default;
        return new OverlaySetup(
            section.Choice("builder", OverlaySetup.Builders) ?? "search", section.Whole("nodes", 3, 2000) ?? 3,
            section.Whole("rings", 1, 16) ?? 1, StepsOf(section), least, most);
    }
}
