using Swarm.EndToEndTests.Support;
using Xunit;

namespace Swarm.EndToEndTests;

/// <summary>
/// Real tools give the same results in each place as by hand, on a user's protected folder and on another step's
/// output, with small files and with one that is too large for a private copy.
/// </summary>
[Trait("Tier", "Full")]
public sealed class StepContractTests(TestPrograms programs, ITestOutputHelper output) : IClassFixture<TestPrograms>
{
    private const string Make = """
        mkdir -p d/sub; seq 50000 > d/sub/notes
        (echo '>chr'; yes $(printf 'ACGT%.0s' $(seq 250)) | head -n $1) > d/ref.fa
        sqlite3 d/a.db 'pragma journal_mode=wal; create table t(x); insert into t values(7)' > /dev/null
        """;

    private const string Read = """
        find d -type f | sort
        tar c --sort=name d | tar xO | cksum
        sqlite3 d/a.db 'select x from t'
        samtools faidx d/ref.fa; cat d/ref.fa.fai
        cp d/a.db b.db; sqlite3 b.db 'insert into t values(8); select sum(x) from t'
        ln -s d/ref.fa linked
        """;

    private const string Change = """
        cp d/ref.fa mine; echo more >> mine; cksum < mine
        sed -i s/chr/one/ d/ref.fa; gzip -1n d/ref.fa; cksum d/ref.fa.gz
        echo more >> d/sub/notes; cksum d/sub/notes
        """;

    private const string ByHand = """
        for lines in 3 68000; do
          mkdir $lines; (cd $lines; sh -e ../make.sh $lines); chmod -R a-w $lines
          if [ -e change-$lines ]; then continue; fi
          mkdir hand; cp -R $lines/d hand; chmod -R u+w hand
          (cd hand; sh -e ../read.sh > ../read-$lines; sh -e ../change.sh > ../change-$lines); rm -r hand
        done
        find 3 68000 -type f | sort | xargs cksum > before
        """;

    private const string Compare = """
        find 3 68000 -type f | sort | xargs cksum | diff before -
        for lines in 3 68000; do for source in user made; do
          diff read-$lines out/read-$source-$lines/seen; cmp $lines/d/ref.fa out/read-$source-$lines/linked
          diff change-$lines out/change-$source-$lines/seen
        done; done
        """;

    private const string Image = """
        mkdir -p r/bin r/tmp
        cp -L $(which sh bash find sort tar cksum sqlite3 samtools cat cp ln sed gzip) r/bin
        cp -L --parents $(ldd r/bin/* | grep -o '/\(usr/\)\?lib[^ ]*' | sort -u) r
        tar -C r -cf image.tar .
        """;

    private const string Campaign = """
        using Swarm.Sdk;
        var c = new Campaign("contract");
        foreach (int lines in new[] { 3, 68000 })
        {
            var make = c.Step("make", lines).Bash($"sh -e make.sh {lines}").Reads("make.sh").Writes("d");
            (string, Input)[] sources = [("user", new UserFile($"{lines}/d")), ("made", make.Output)];
            foreach (var (source, d) in sources)
            {
                c.Step("read", source, lines).Bash("sh -e read.sh > seen")
                    .Reads("read.sh", d).Writes("seen", "linked")PLACE;
                c.Step("change", source, lines).Bash("sh -e change.sh > seen")
                    .Reads("change.sh", lines == 3 ? d : d.Writable()).Writes("seen")PLACE;
            }
        }
        await c.DispatchAsync();
        """;

    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(5);
    private static readonly string[] s_references = ["read-3", "change-3", "read-68000", "change-68000"];

    // What the tools give by hand is the same for all places, so only the first test runs them.
    private static readonly Dictionary<string, string> s_byHand = [];

    [RequiresTool("nats-server", "samtools", "sqlite3", "bwrap", AsOrdinaryUser = true)]
    [Trait("Run", "CI")]
    public async Task With_local()
    {
        await using TestHome home = new();
        await CheckAsync(home, "", "--local");
    }

    [RequiresTool("nats-server", "samtools", "sqlite3", AsOrdinaryUser = true)]
    public async Task With_local_and_no_mounts()
    {
        await using TestHome home = new();
        Directory.CreateDirectory(home.File("swarm"));
        home.File("swarm/local.yaml", "execution: {sandbox: never}");
        await CheckAsync(home, "", "--local");
    }

    [RequiresTool("nats-server", "samtools", "sqlite3", "bwrap", AsOrdinaryUser = true)]
    public async Task In_a_sandbox_on_another_agent()
    {
        await using TestSwarm swarm = await TestSwarm.StartAsync(programs, output, "a");
        await swarm.AddAsync("b", "--set", "execution.sandbox=always");
        await swarm.WaitForCommonViewAsync("a", "b");
        await CheckAsync(swarm.Home, ".On(\"b\")", "--agent", "a");
    }

    [RequiresTool("nats-server", "samtools", "sqlite3", "apptainer", AsOrdinaryUser = true)]
    public async Task In_a_container()
    {
        await using TestHome home = new();
        Directory.CreateDirectory(home.File("swarm"));
        home.File("swarm/local.yaml", $"execution: {{containers: [{RequiresToolAttribute.Find("apptainer")}]}}");
        await RunAsync(home, "sh", "-ec", Image);
        await CheckAsync(home, ".Container(\"image.tar\")", "--local");
    }

    [RequiresTool("nats-server", "samtools", "sqlite3", "slurmctld", "slurmd", "munged", AsOrdinaryUser = true)]
    public async Task In_a_batch_job()
    {
        SlurmCluster cluster = await SharedSlurm.GetAsync();
        await using TestSwarm swarm = TestSwarm.Empty(programs, output);
        await swarm.AddAsync("a", new AgentLaunchOptions([], [new("SLURM_CONF", cluster.Configuration)], []));
        await CheckAsync(swarm.Home, ".By(\"slurm\")");
    }

    [RequiresTool("nats-server", "samtools", "sqlite3", AsOrdinaryUser = true)]
    public Task On_a_worker_that_shares_files() => CheckOnWorkerAsync();

    [RequiresTool("nats-server", "samtools", "sqlite3", AsOrdinaryUser = true)]
    public Task On_a_worker_that_copies_them() => CheckOnWorkerAsync("--copy");

    [RequiresTool("nats-server", "samtools", "sqlite3", AsOrdinaryUser = true)]
    public async Task At_a_linked_site()
    {
        await using TestSwarm lab = TestSwarm.Empty(programs, output), centre = TestSwarm.Empty(programs, output);
        await Task.WhenAll(lab.FoundSiteAsync("instrument"), centre.FoundSiteAsync("hpc"));
        await lab.LinkAsync(centre, "centre");
        await CheckAsync(lab.Home, ".On(\"site:centre\")");
    }

    [RequiresTool("nats-server", AsOrdinaryUser = true)]
    public async Task A_huge_protected_file_that_a_step_could_unlock_is_a_link_only_if_the_operator_says_so()
    {
        await using TestSwarm swarm = TestSwarm.Empty(programs, output);
        TestHome home = swarm.Home;
        await RunAsync(home, "sh", "-ec", "mkdir d; echo 1 > d/small; truncate -s 1025M d/large; chmod a-w d/*");
        string[] flags = ["--set", "execution.sandbox=never", "--set", $"fabric.allowedFileRoots={home.File("d")}"];
        await swarm.AddAsync("a", flags);
        await swarm.AddAsync("linking", [.. flags, "--set", "fabric.linkOwnInputs=true"]);
        await swarm.WaitForCommonViewAsync("a", "linking");

        (await ChangeCopyAsync("a", "large")).AssertSuccess();
        Assert.Equal(1025 << 20, new FileInfo(home.File("d/large")).Length);
        Assert.Empty(File.ReadAllText(home.File("a-large/links")));

        (await ChangeCopyAsync("linking", "small")).AssertSuccess();
        Assert.Equal("1\n", File.ReadAllText(home.File("d/small")));
        Assert.Equal("d/large\n", File.ReadAllText(home.File("linking-small/links")));

        CommandResult unlocked = await ChangeCopyAsync("linking", "large");
        Assert.Equal(1, unlocked.ExitCode);
        Assert.Contains("unlocked", unlocked.Output, StringComparison.Ordinal);

        async Task<CommandResult> ChangeCopyAsync(string agent, string file)
        {
            home.File("c.cs", $"""
                using Swarm.Sdk;
                var c = new Campaign("marked");
                c.Step("use").Bash("cp -r d e; chmod 644 e/{file}; echo 2 >> e/{file}; find d -type l > links")
                    .Reads("file://{home.File("d")}".ReadOnly()).On("{agent}").Saves("links");
                await c.DispatchAsync();
                """);
            await using ChildProgram run =
                home.Start(["campaign", "run", "c.cs", "--agent", "a", "--results", $"{agent}-{file}"]);
            return await run.WaitAsync(s_limit);
        }
    }

    [RequiresTool("nats-server", "bwrap", AsOrdinaryUser = true)]
    public async Task A_huge_file_on_a_read_only_mount_is_not_copied()
    {
        await using TestSwarm swarm = TestSwarm.Empty(programs, output);
        string data = swarm.Home.File("d");
        await RunAsync(swarm.Home, "sh", "-ec", "mkdir d; truncate -s 1025M d/large");

        // Without the shell, the parent would be a thread of the pool, which may end at any time.
        await swarm.AddAsync("a", new AgentLaunchOptions(
            ["sh", "-c", "bwrap --die-with-parent --dev-bind / / \"$@\"; exit", "-", "--ro-bind", data, data],
            [new("SWARM_EXECUTION__SANDBOX", "never"), new("SWARM_FABRIC__ALLOWEDFILEROOTS", data)],
            []));
        swarm.Home.File("c.cs", $"""
            using Swarm.Sdk;
            var c = new Campaign("mounted");
            c.Step("use").Bash("test -L d/large && ! chmod 600 d/large").Reads("file://{data}".ReadOnly());
            await c.DispatchAsync();
            """);

        (await swarm.RunAsync("campaign", "run", "c.cs")).AssertSuccess();
    }

    private async Task CheckOnWorkerAsync(params string[] flags)
    {
        await using TestSwarm swarm = TestSwarm.Empty(programs, output);
        await swarm.AddAsync("a", "--set", "workers.only=true");
        (await swarm.RunAsync("worker", "token", "--to", "token")).AssertSuccess();
        await using ChildProgram worker =
            swarm.Home.Start(["worker", "start", "--token-file", "token", "--scratch", "scratch", .. flags]);
        await CheckAsync(swarm.Home, "");
    }

    private static async Task CheckAsync(TestHome home, string place, params string[] flags)
    {
        home.File("make.sh", Make);
        home.File("read.sh", Read);
        home.File("change.sh", Change);
        home.File("c.cs", Campaign.Replace("PLACE", place, StringComparison.Ordinal));
        foreach ((string name, string text) in s_byHand)
        {
            home.File(name, text);
        }

        try
        {
            await RunAsync(home, "sh", "-ec", ByHand);
            Array.ForEach(s_references, file => s_byHand[file] = File.ReadAllText(home.File(file)));
            await RunAsync(home, [.. SwarmBinary.Command, "campaign", "run", "c.cs", "--results", "out", .. flags]);
            await RunAsync(home, "sh", "-ec", Compare);
        }
        finally
        {
            await RunAsync(home, "chmod", "-R", "u+w", "3", "68000");
        }
    }

    private static async Task RunAsync(TestHome home, params string[] command)
    {
        await using ChildProgram program =
            ChildProgram.Start(command, [.. home.FrugalVariables, new("XDG_CONFIG_HOME", home.Folder)], home.Folder);
        (await program.WaitAsync(s_limit)).AssertSuccess();
    }
}
