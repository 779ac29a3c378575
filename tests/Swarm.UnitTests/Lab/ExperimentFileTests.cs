using System.Text;
using Swarm.Lab.Backends.Daemons;
using Swarm.Lab.Experiments;
using Swarm.Lab.Files;
using Swarm.Sdk;
using Swarm.UnitTests.Architecture;
using Xunit;

namespace Swarm.UnitTests.Lab;

public sealed class ExperimentFileTests : IDisposable
{
    private const string Base = "sites: {names: [oslo, lima]}\nagents: 4\nworkload: {jobs: 4}\n";

    private readonly LabFolder _lab = new();

    public static TheoryData<string> Shipped =>
        [.. Directory.GetFiles(Path.Combine(SourceTree.Root, "experiments"), "*.yaml")
            .Select(file => Path.GetFileName(file)).Where(name => name != LinkedSitesTests.Experiment)];

    [Theory]
    [MemberData(nameof(Shipped))]
    public Task A_shipped_experiment_is_valid(string name) =>
        _lab.CommandAsync(0, "run", Path.Combine(SourceTree.Root, "experiments", name), "--check");

    [Fact]
    public void The_tutorial_shows_the_shipped_file() => Assert.Contains(
        SourceTree.Repository.Find("experiments/tutorial.yaml")!.Text,
        SourceTree.Repository.Find("docs/tutorials/experiment.md")!.Text);

    [Theory]
    [InlineData("fautls: []", "yaml:4", "did you mean 'faults'")]
    [InlineData("policy: swam", "yaml:4", "did you mean 'swarm'")]
    [InlineData("faults: [{at: 5, kind: kill, agents: 1}]", "'at' is '5'", "unit")]
    [InlineData("faults: [{at: 5s, kind: loss, share: 0.5}]", "'share' is '0.5'", "5%")]
    [InlineData("faults: [{at: 5s, kind: loss}]", "'share' is missing")]
    [InlineData("faults: [{at: 5s, kind: kill, agents: 1, share: 5%}]", "'share' is not a known key")]
    [InlineData("faults: [{at: 5s, kind: kill, agents: 5}]", "a number up to 4")]
    [InlineData("faults: [{at: 5s, kind: kill, agents: [oslo-3]}]", "oslo-1, lima-1")]
    [InlineData("faults: [{at: 5s, kind: kill}]", "no agent would be left")]
    [InlineData("faults: [{at: 5s, kind: partition}]", "both sides")]
    [InlineData("faults: [{at: 1h, kind: kill-broker}]", "raise 'timeout'")]
    [InlineData("faults: [{at: 1s, kind: kill, agents: 3}, {at: 2s, kind: pause, agents: 2}]", "faults leave 1")]
    [InlineData("faults: [{at: 1s, kind: clock-skew, by: 5s}]", "'sim' cannot run", "clock-drift")]
    [InlineData("faults: [{at: 1s, kind: byzantine, behaviour: silent}]\nbackend: local", "'local' cannot run")]
    [InlineData("sweep: {faults.0.at: [1s]}", "no place 'faults.0.at'")]
    [InlineData("sweep: {workload.job: [1]}", "did you mean 'jobs'")]
    [InlineData("sweep: {workload.jobs.count: [1]}", "no place 'workload.jobs.count'")]
    [InlineData("sweep: {agents: []}", "no values")]
    [InlineData("sweep: {agents: [2, 2]}", "same name or values")]
    [InlineData("sweep: {agents: [1001]}", "1 to 1000")]
    [InlineData("sweep: {seeds: [1, 2]}", "cannot differ between cases")]
    [InlineData("settings: {fabric: {root: /}}", "sets 'fabric.root' itself")]
    [InlineData("policy: llm", "no adviser")]
    [InlineData("policy: llm\nadviser: {model: m, objectives: o}", "'adviser.endpoint' is missing")]
    [InlineData("adviser: {model: m, key: k}", "keyFile", "'objectives' needs")]
    [InlineData("policy: mine", "FILE.cs")]
    [InlineData("policy: mine.cs", "no policy file", "relative to the experiment")]
    [InlineData("policyTimeout: 0", "100ms to 10m")]
    [InlineData("backend: ssh", "--inventory")]
    [InlineData("published: [{metric: speed, value: 1}]", "makespan_s")]
    public async Task An_invalid_experiment_is_refused_before_any_run(string more, params string[] fragments)
    {
        await _lab.RunAsync(ExitCode.Usage, Base + more);
        Assert.All(fragments, fragment => Assert.Contains(fragment, _lab.Last.Error));
        Assert.False(Directory.Exists(_lab.PathOf("out")));
    }

    [Fact]
    public async Task A_huge_sweep_is_refused()
    {
        string values = string.Join(", ", Enumerable.Range(1, 500));
        await _lab.RunAsync(
            ExitCode.Usage,
            $"{Base}sweep: {{agents: &v [{values}], workload.jobs: *v, workload.width: *v, workload.rate: *v}}");
        Assert.Contains("too many cases", _lab.Last.Error);
    }

    [Fact]
    public async Task Cases_sweep_and_flags_combine_in_a_file_that_Windows_saved()
    {
        string text = Base + "cases: [{agents: 2}, {agents: 3}]\nsweep: {policy: [swarm, SwarmPlus, sjf]}\n";
        await File.WriteAllTextAsync(_lab.PathOf("w.yaml"), text.ReplaceLineEndings("\r\n"), Encoding.Unicode);
        await _lab.CommandAsync(
            0, "run", _lab.PathOf("w.yaml"), "--check", "--set", "policy=sjf,swarm-plus", "--set", "seeds=5", "-o",
            "json");
        Assert.Matches("\"cases\": ?4,\\s*\"runs\": ?20", _lab.Last.Output);
    }

    [Theory]
    [InlineData("hosts: [{ssh: '-oProxyCommand=x', address: 10.0.0.1}]", "not a destination")]
    [InlineData("hosts: [{ssh: 'a;b', address: 10.0.0.1}]", "not a destination")]
    [InlineData("hosts: [{ssh: me@node1}]", "not an IP address")]
    [InlineData("hosts: [{ssh: 10.0.0.1, site: a}, {ssh: 10.0.0.2}]", "only some hosts")]
    [InlineData("hosts: [{ssh: 10.0.0.1}]\nprogram: swarm", "absolute path")]
    [InlineData("hosts: [{ssh: 10.0.0.1}]\nidentity: absent", "existing file")]
    [InlineData("hosts: []", "needs 1 to")]
    public void An_invalid_inventory_is_refused(string inventory, string fragment) => Assert.Contains(
        fragment,
        Assert.Throws<FormatException>(() => InventoryReader.Read(_lab.Write("i.yaml", inventory), _ => null, default))
            .Message);

    [Fact]
    public void An_inventory_s_text_reaches_the_remote_shell_as_single_words()
    {
        InventoryHost host = new("me@node1", null, "10.0.0.1", null);
        Inventory inventory = new([host]) { Folder = "/it's $(a) `b`; c", Program = "/x y/\"z\"" };
        string[] command = SshCommand.Of(inventory, host, 7);
        Assert.Equal(["--", "me@node1"], command[^3..^1]);
        Assert.Equal([inventory.Folder, inventory.Program, "7"], ShellWords.Split(command[^1]).TakeLast(3));
    }

    [Fact]
    public async Task Agents_run_on_the_hosts_of_their_site_in_turn()
    {
        await using SshHosts hosts =
            new(new Inventory([new("a", null, "", "oslo"), new("b", null, "", "lima"), new("c", null, "", "oslo")]));
        Setup setup = new(
            SiteMap.Of(["oslo", "lima"], (_, _) => 0),
            [.. Enumerable.Range(0, 5).Select(i => new AgentSetup($"n{i}", i % 2, 1, 64, 1, []))],
            new());
        Assert.Equal("abcba", string.Concat(Enumerable.Range(0, 5).Select(agent => hosts.HostOf(setup, agent).Ssh)));
        Assert.Contains(
            hosts.GetRefusalReasons(setup with { Sites = SiteMap.Of(["oslo", "rome"], (_, _) => 0) }),
            refusal => refusal.Contains("'rome'"));
    }

    [Theory]
    [InlineData("", "faults.0.at=1s", "has no place")]
    [InlineData("", "workload.duration=4s..1s", "ascending range")]
    [InlineData("", "policy=sjf,fcfs", "sweep: {policy: [sjf,fcfs]}")]
    [InlineData(
        "cases: [{name: twice, faults: [{at: 1s, kind: kill, agents: 3}, {at: 2s, kind: kill, agents: 2}]}]",
        "seeds=1", "twice")]
    public async Task A_refused_change_names_its_cause(string more, string change, string text)
    {
        await _lab.RunAsync(2, Base + more, "--check", "--set", change);
        Assert.Contains(text, _lab.Last.Error);
    }

    [Fact]
    public async Task A_number_of_agents_takes_the_keys_of_a_group() => Assert.Equal(
        [7, 7, 7, 7],
        (await _lab.PlanAsync(Base + "sweep: {agents.cores: [7]}")).Setup.Agents.Select(one => one.Cores));

    public void Dispose() => _lab.Dispose();
}
