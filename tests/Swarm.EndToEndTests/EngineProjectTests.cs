using Xunit;
using static Swarm.EndToEndTests.Support.FunctionRuns;

namespace Swarm.EndToEndTests;

/// <summary>The folder of a Snakemake or CWL project gives the same files as a run of its engine by hand.</summary>
public sealed class EngineProjectTests(TestPrograms programs, ITestOutputHelper output) : IClassFixture<TestPrograms>
{
    private const string OddRules = """
        rule first:
            output: "first.txt"
            shell: "echo 1 > {output}"
        rule links:
            input: "first.txt"
            shell: "ln -s {input} inside; ln -s /etc/passwd outside; ln -s nothing broken"
        rule fails:
            input: "first.txt"
            output: "never.txt"
            log: "fails.log"
            shell: "echo why > {log}; echo no such sample >&2; exit 3"
        """;

    // The first attempt is killed in the middle of an output, and the second fails.
    private const string InterruptedRules = """
        rule last:
            input: "linked", "index"
            output: "last.txt"
            shell: "echo $SWARM_ATTEMPT >> {output}; case $SWARM_ATTEMPT in 1) kill -KILL $PPID ;; 2) exit 1 ;; esac"
        rule first:
            input: "large"
            output: "first.txt"
            log: "first.log"
            shell: "echo $SWARM_ATTEMPT | tee {log} > {output}"
        rule link:
            input: "first.txt"
            output: "linked"
            shell: "ln -s $PWD/{input} {output}"
        rule index:
            input: "first.txt"
            output: directory("index")
            shell: "mkdir {output}; echo $SWARM_ATTEMPT > {output}/part"
        """;

    private static readonly Dictionary<string, string> s_snakemake = new()
    {
        ["workflow/Snakefile"] = """
            configfile: "config/config.yaml"
            include: "rules/count.smk"
            rule all:
                input: "results/total.txt", "data/index", "results/word.txt"
                default_target: True
            rule total:
                input: expand("results/counts/{s}.n", s=sorted(glob_wildcards("data/{s}.txt").s))
                output: "results/total.txt"
                params: title=config["title"]
                shell: "(echo {params.title}; cat {input}; ls -A secrets) > {output}; echo done > logs/total"
            rule index:
                output: directory("data/index")
                shell: "mkdir {output}; echo i > {output}/part"
            rule word:
                input: "data/a.txt"
                output: "results/word.txt"
                params: word=config["word"]
                shell: "echo {params.word} > {output}"
            """,
        ["workflow/rules/count.smk"] = """
            rule count:
                input: "data/{s}.txt"
                output: "results/counts/{s}.n"
                script: "../scripts/count.py"
            """,
        ["workflow/scripts/count.py"] =
            "open(snakemake.output[0], 'w').write('%d\\n' % len(open(snakemake.input[0]).read()))",
        ["config/config.yaml"] = "title: lengths\nword: one\n",
        ["data/a.txt"] = "1\n",
        ["data/b.txt"] = "1\n2\n",
        ["logs/.gitkeep"] = "",
        ["secrets/readme"] = "",
    };

    // The corrected count and the index are up to date. Only the times show that b.n is not, and only Snakemake's
    // records that word.txt is not.
    private static readonly Dictionary<string, string> s_afterEdits = new()
    {
        ["results/counts/a.n"] = "corrected\n",
        ["results/counts/b.n"] = "6\n",
        ["results/total.txt"] = "lengths\ncorrected\n6\nreadme\n",
        ["results/word.txt"] = "two\n",
        ["data/index/part"] = "i\n",
        ["logs/total"] = "done\n",
    };

    private static readonly Dictionary<string, string> s_cwl = new()
    {
        ["main.cwl"] = """
            cwlVersion: v1.2
            class: Workflow
            requirements: {ScatterFeatureRequirement: {}}
            inputs: {texts: "File[]"}
            outputs:
              sorted: {type: "File[]", outputSource: sort/sorted}
              tree: {type: Directory, outputSource: tree/tree}
            steps:
              tree: {run: tools/tree.cwl, in: {}, out: [tree]}
              sort: {run: tools/sort.cwl, scatter: text, in: {text: texts}, out: [sorted]}
            """,
        ["tools/sort.cwl"] = """
            cwlVersion: v1.2
            class: CommandLineTool
            baseCommand: {$include: program.txt}
            inputs: {text: {type: File, inputBinding: {position: 1}}}
            stdout: $(inputs.text.nameroot).sorted
            outputs: {sorted: stdout}
            """,
        ["tools/tree.cwl"] = """
            cwlVersion: v1.2
            class: CommandLineTool
            baseCommand: [mkdir, -p, "tree/left empty"]
            inputs: []
            outputs: {tree: {type: Directory, outputBinding: {glob: tree}}}
            """,
        ["tools/program.txt"] = "sort",
        ["jobs/job.yml"] = "texts: [{class: File, path: ../data/a.txt}, {class: File, path: ../data/b.txt}]",
        ["data/a.txt"] = "2\n1\n",
        ["data/b.txt"] = "z\ny\n",
    };

    // What the engines do by hand is the same for all tests, so only the first that needs a run makes it.
    private static Dictionary<string, string>? s_sorted, s_counted;
    private static byte[]? s_project;

    [RequiresTool("nats-server", "snakemake")]
    [Trait("Tier", "Full")]
    public async Task A_snakemake_project_that_was_run_and_edited_by_hand_with_its_results_folder_inside()
    {
        await using TestHome home = new();
        await RunAndEditByHandAsync(home, "p");
        home.File("p/secrets/.token", "hidden");
        home.File("p/c.cs", """
            var c = new Swarm.Sdk.Campaign("project");
            c.Step("flow").Snakemake(".");
            await c.DispatchAsync();
            """);
        string[] run = ["campaign", "run", "p/c.cs", "--local", "--results", "p/results/swarm"];

        CommandResult first = (await home.RunAsync(run)).AssertSuccess();

        Assert.Equal(s_afterEdits, FilesIn(home.File("p/results/swarm/flow")));
        Assert.Equal("lengths\n2\n4\nreadme\n", File.ReadAllText(home.File("p/results/total.txt")));
        Assert.StartsWith($"Project {home.File("p")}: 14 file(s), ", first.Error);
        Assert.EndsWith("a broken link: secrets/.token.", first.Error.Split('\n')[0]);
        Assert.DoesNotContain("warning", first.Error + first.Output, StringComparison.OrdinalIgnoreCase);

        // The saved results are no inputs, so nothing has changed.
        CommandResult second = (await home.RunAsync([.. run, "--resume", "last"])).AssertSuccess();
        Assert.Equal(first.Error.Split('\n')[0], second.Error.Split('\n')[0]);
        Assert.Contains("(reused)", second.Error);
    }

    [RequiresTool("nats-server", "snakemake")]
    public async Task Results_replace_the_outdated_files_of_a_run_by_hand_and_leave_the_others()
    {
        await using TestHome home = new();
        await RunAndEditByHandAsync(home, "p");
        Write(home, "p", [new(".git/config", "mine")]);
        home.File("c.cs", """
            var c = new Swarm.Sdk.Campaign("project");
            var flow = c.Step("flow").Snakemake("p");
            c.Step("read").Bash($"cat {flow.Output["results/total.txt"]}");
            await c.DispatchAsync();
            """);
        string[] run = ["campaign", "run", "c.cs", "--local", "--results", "."];
        DateTime corrected = File.GetLastWriteTimeUtc(home.File("p/results/counts/a.n"));

        CommandResult first = (await home.RunAsync(run)).AssertSuccess();

        Assert.Empty(s_afterEdits.Except(FilesIn(home.File("p"))));
        Assert.Equal(corrected, File.GetLastWriteTimeUtc(home.File("p/results/counts/a.n")));
        Assert.Equal(
            new()
            {
                ["p/results/counts/b.n"] = "4\n",
                ["p/results/total.txt"] = "lengths\n2\n4\nreadme\n",
                ["p/results/word.txt"] = "one\n",
            },
            FilesIn(Assert.Single(Directory.GetDirectories(home.File(".swarm-old")))));
        Assert.Contains(
            "moved 3 file(s) that were in the way of a result",
            Assert.Single(first.Error.Split('\n'), line => line.StartsWith("Warning", StringComparison.Ordinal)));

        // The replaced files are still the project's, and now all are up to date.
        CommandResult second = (await home.RunAsync(run)).AssertSuccess();
        Assert.StartsWith($"Project {home.File("p")}: 14 file(s), ", second.Error);
        Assert.DoesNotContain("warning", second.Error + second.Output, StringComparison.OrdinalIgnoreCase);
        Assert.Empty(s_afterEdits.Except(FilesIn(home.File("p"))));
    }

    [RequiresTool("nats-server", "snakemake", "cwltool")]
    [Trait("Tier", "Full")]
    public Task Both_engines_on_an_agent_that_is_sent_the_files() => CheckBothEnginesAsync(hasWorker: false);

    [RequiresTool("nats-server", "snakemake", "cwltool")]
    [Trait("Tier", "Full")]
    public Task Both_engines_on_a_worker_that_copies_files() => CheckBothEnginesAsync(hasWorker: true);

    [RequiresTool("nats-server", "snakemake")]
    [Trait("Tier", "Full")]
    public Task Retries_continue_with_the_finished_jobs_on_an_agent() => CheckRetriesAsync(hasWorker: false);

    [RequiresTool("nats-server", "snakemake")]
    [Trait("Tier", "Full")]
    public Task Retries_continue_with_the_finished_jobs_on_a_worker() => CheckRetriesAsync(hasWorker: true);

    [RequiresTool("nats-server", "snakemake")]
    [Trait("Tier", "Full")]
    public async Task A_workflow_without_its_folder_says_what_it_lacks_and_what_it_has_left()
    {
        await using TestHome home = new();
        Write(home, "data", [new("x.txt", "x")]);
        home.File("Snakefile", """
            rule all:
                output: "found.txt"
                shell: "ls > {output}"
            """);

        CommandResult result = await RunAsync(home, """
            var c = new Swarm.Sdk.Campaign("old");
            c.Step("flow").Plugin("snakemake", new Swarm.Sdk.Input("Snakefile"), "all");
            await c.DispatchAsync();
            """, "--local");

        Assert.Contains("the workflow 'flow' gets only its own file", result.AssertSuccess().Error);
        Assert.Contains("Step(NAME).Snakemake(FOLDER)", result.Output);
        string found = (await LeftoverTests.FetchAsPrintedAsync(home, result))["flow/found.txt"];
        Assert.Equal(["Snakefile", "found.txt"], found.TrimEnd().Split('\n').Order(StringComparer.Ordinal));
    }

    private static async Task RunAndEditByHandAsync(TestHome home, string folder)
    {
        string project = Directory.CreateDirectory(home.File(folder)).FullName;
        string archive = home.File("project.tar");
        if (s_project is null)
        {
            await RunByHandAsync(home, folder, s_snakemake, "snakemake", "--cores", "1");

            // This format keeps the exact times, by which Snakemake decides.
            await SystemTool.RunAsync("tar", "-C", project, "-cf", archive, "--format=pax", ".");
            s_project = await File.ReadAllBytesAsync(archive);
        }
        else
        {
            await File.WriteAllBytesAsync(archive, s_project);
            await SystemTool.RunAsync("tar", "-C", project, "-xf", archive);
        }

        home.File($"{folder}/results/counts/a.n", "corrected\n");
        home.File($"{folder}/data/b.txt", "1\n2\n3\n");
        home.File($"{folder}/config/config.yaml", "title: lengths\nword: two\n");
    }

    private static void Write(TestHome home, string folder, IEnumerable<KeyValuePair<string, string>> files)
    {
        foreach ((string path, string text) in files)
        {
            Directory.CreateDirectory(Path.GetDirectoryName(home.File($"{folder}/{path}"))!);
            home.File($"{folder}/{path}", text);
        }
    }

    private static Dictionary<string, string> FilesIn(string folder) =>
        Directory.GetFiles(folder, "*", SearchOption.AllDirectories).Select(path => Path.GetRelativePath(folder, path))
            .Where(path => !path.Contains(".snakemake"))
            .ToDictionary(path => path, path => File.ReadAllText(Path.Combine(folder, path)));

    // Returns the files that the engine has added.
    private static async Task<Dictionary<string, string>> RunByHandAsync(
        TestHome home, string folder, Dictionary<string, string> project, params string[] command)
    {
        Write(home, folder, project);
        await using ChildProgram engine = ChildProgram.Start(command, home.Variables, home.File(folder));
        (await engine.WaitAsync(Limit)).AssertSuccess();
        return FilesIn(home.File(folder)).Except(project).ToDictionary();
    }

    // Returns the worker, if there is one.
    private static async Task<ChildProgram?> StartAsync(TestSwarm swarm, bool hasWorker)
    {
        await swarm.AddAsync("a", "--set", $"workers.only={(hasWorker ? "true" : "false")}");
        (await swarm.RunAsync("worker", "token", "--to", "token")).AssertSuccess();
        return !hasWorker ? null
            : swarm.Home.Start(["worker", "start", "--token-file", "token", "--scratch", "scratch", "--copy"]);
    }

    private async Task CheckRetriesAsync(bool hasWorker)
    {
        await using TestSwarm swarm = TestSwarm.Empty(programs, output);
        await using ChildProgram? worker = await StartAsync(swarm, hasWorker);
        Write(swarm.Home, "p", [new("Snakefile", InterruptedRules), new("index/stale", ""), new("first.txt", "old")]);

        // Snakemake judges a large input by its time alone, and each attempt stages it anew.
        CommandResult failed = await RunAsync(swarm.Home, """
            using Swarm.Sdk;
            var c = new Campaign("retried");
            var large = c.Step("large").Bash($"seq 100000 > {StepFile.Out("large")}");
            c.Step("flow").Snakemake("p").Reads(large.Output["large"]).Retry(1);
            await c.DispatchAsync();
            """);
        Assert.Equal(1, failed.ExitCode);
        Assert.Contains("Error in rule last", failed.Output);
        (await swarm.RunAsync("campaign", "retry", "last")).AssertSuccess();
        (await swarm.RunAsync("campaign", "watch", "last")).AssertSuccess();

        (await swarm.RunAsync("data", "get", "last", "out")).AssertSuccess();
        Assert.Equal(
            new()
            {
                ["first.txt"] = "1\n",
                ["first.log"] = "1\n",
                ["linked"] = "1\n",
                ["index/part"] = "1\n",
                ["last.txt"] = "3\n",
            },
            FilesIn(swarm.Home.File("out/flow")));
    }

    private async Task CheckBothEnginesAsync(bool hasWorker)
    {
        await using TestSwarm swarm = TestSwarm.Empty(programs, output);
        TestHome home = swarm.Home;
        await using ChildProgram? worker = await StartAsync(swarm, hasWorker);
        await RunAndEditByHandAsync(home, "count");
        Write(home, "sort", s_cwl);
        Dictionary<string, string> sorted =
            s_sorted ??= await RunByHandAsync(home, "sort", s_cwl, "cwltool", "main.cwl", "jobs/job.yml");
        Directory.CreateDirectory(home.File("sort/unused"));
        Write(home, "odd", [new("Snakefile", OddRules)]);

        CommandResult result = await RunAsync(home, """
            using Swarm.Sdk;
            using static Swarm.Sdk.StepFile;
            var c = new Campaign("projects");
            var count = c.Step("count").Snakemake("count", "all", "--config", "title=other");
            c.Step("sort").Cwl("sort", "main.cwl", "jobs/job.yml");
            c.Step("next").Bash($"cp {count.Output["results/total.txt"]} {Result("copy.txt")}");
            c.Step("links").Snakemake("odd", "links");
            c.Step("fails").Snakemake("odd", "fails");
            await c.DispatchAsync();
            """, "--results", "out");

        Dictionary<string, string> counted = s_counted ??= await RunByHandAsync(
            home, "count", [], "snakemake", "--cores", "1", "all", "--config", "title=other");
        Assert.Equal(new() { ["a.sorted"] = "1\n2\n", ["b.sorted"] = "y\nz\n" }, sorted);
        Assert.Equal(sorted, FilesIn(home.File("out/sort")));
        Assert.Equal(
            [home.File("out/sort/tree"), home.File("out/sort/tree/left empty")],
            Directory.GetDirectories(home.File("out/sort"), "*", SearchOption.AllDirectories));
        Assert.Equal(
            s_afterEdits.Keys.ToDictionary(path => path, path => counted[path]), FilesIn(home.File("out/count")));
        Assert.Equal("other\ncorrected\n6\nreadme\n", File.ReadAllText(home.File("out/copy.txt")));

        Assert.Equal(new() { ["first.txt"] = "1\n", ["inside"] = "1\n" }, FilesIn(home.File("out/links")));
        Assert.Contains("lead out of the project: 'broken', 'outside'.", result.Output);

        Assert.Equal(1, result.ExitCode);
        Assert.Matches(@"no such sample\s+Error in rule fails:\s+output: never.txt\s+log: fails.log", result.Output);
        (await swarm.RunAsync("data", "get", "last", "left", "--leftovers")).AssertSuccess();
        Assert.Equal(new() { ["first.txt"] = "1\n", ["fails.log"] = "why\n" }, FilesIn(home.File("left/fails")));
    }
}
