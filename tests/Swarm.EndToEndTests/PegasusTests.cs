using System.Net;
using Swarm.EndToEndTests.Support;
using Swarm.Model;
using Xunit;

namespace Swarm.EndToEndTests;

/// <summary>Real agents run Pegasus workflows, and the results equal those of the same commands run by hand.</summary>
public sealed class PegasusTests(TestPrograms programs, SoloSwarm solo, ITestOutputHelper output)
    : IClassFixture<TestPrograms>, IClassFixture<SoloSwarm>, IDisposable
{
    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(3);

    public void Dispose() => solo.WriteLogs(output);

    [RequiresTool("nats-server", RequiresToolAttribute.PegasusPython)]
    [Trait("Tier", "Full")]
    public async Task Workflows_from_the_python_api_give_the_results_of_their_commands()
    {
        TestSwarm swarm = await solo.UseAsync();
        foreach (string shape in new[] { "pipeline", "diamond", "split", "merge", "hierarchy", "generated" })
        {
            string folder = await GenerateAsync(swarm, shape);

            (await RunAsync(swarm, folder)).AssertSuccess();

            Assert.Equal(FilesIn(folder, "out"), FilesIn(folder, "results"));
        }

        Assert.True(File.Exists(swarm.Home.File("diamond/workflow; done")));
        Assert.False(File.Exists(swarm.Home.File("diamond/failed")));
        (await swarm.RunAsync("data", "get", "split", swarm.Home.File("later"), "--flat")).AssertSuccess();
        Assert.Equal(FilesIn(swarm.Home.File("split"), "out"), FilesIn(swarm.Home.Folder, "later"));
    }

    [RequiresTool("nats-server", RequiresToolAttribute.PegasusPython)]
    [Trait("Tier", "Full")]
    public async Task A_workflow_on_three_agents_survives_the_loss_of_one()
    {
        await using TestSwarm swarm = TestSwarm.Empty(programs, output);
        foreach (string agent in new[] { "a", "b", "c" })
        {
            await swarm.AddAsync(agent, "--set", "cores=1");
        }

        await swarm.WaitForCommonViewAsync("a", "b", "c");
        string folder = await GenerateAsync(swarm, "wide", $"{swarm.RecordExecution}; {swarm.WaitFor("gate")}");
        Task<CommandResult> run = RunAsync(swarm, folder);
        string? Interrupted() =>
            swarm.Executions().FirstOrDefault(line => line.EndsWith(" c", StringComparison.Ordinal));
        await Until.HoldsAsync(() => Interrupted() is not null, s_limit, "agent c runs a job");

        await swarm["c"].KillAsync();
        swarm.Open("gate");

        (await run).AssertSuccess();
        Assert.Equal(FilesIn(folder, "out"), FilesIn(folder, "results"));
        Assert.NotEqual("c", (await swarm.WaitForEndAsync("last", "a")).AgentOf(Interrupted()!.Split(' ')[0]));
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    [Trait("Run", "CI")]
    public async Task Special_files_work_and_a_failed_workflow_is_resumed()
    {
        TestSwarm swarm = await solo.UseAsync();
        string folder = Directory.CreateDirectory(swarm.Home.File("special")).FullName;
        swarm.Home.File("special/db", "0\n");
        swarm.Home.File("special/notify", "#!/bin/sh\necho $PEGASUS_EVENT $PEGASUS_JOBID >>\"$1\"\n");
        swarm.Home.File("special/workflow.yml", $$"""
            pegasus: 5.0.4
            name: special
            transformationCatalog: {transformations: [{name: sh, sites: [{name: condorpool, pfn: /bin/sh}]}]}
            jobs:
            - id: append
              name: sh
              arguments: [-c, 'echo 1 >>db; echo oops >&2; {{swarm.RecordExecution}}']
              stderr: errors
              uses: [{lfn: db, type: inout}, {lfn: never, type: output, optional: true}]
            - id: folders
              name: sh
              arguments: [-c, 'echo 2 >>db; test ! -e never; echo a >a/x; echo b >b/x']
              uses:
              - {lfn: db, type: inout}
              - {lfn: never, type: input, optional: true}
              - {lfn: a/x, type: output}
              - {lfn: b/x, type: output, stageOut: false}
            - id: checkpoint
              name: sh
              arguments: [-c, 'test -e state && exit; trap "echo saved >state; exit 1" TERM; sleep 600 & wait']
              uses: [{lfn: state, type: checkpoint}]
              profiles: {pegasus: {checkpoint.time: 0.03, maxwalltime: 1}, dagman: {retry: 20} }
            - id: gated
              name: sh
              arguments: [-c, 'cat b/x; cat {{swarm.Home.File("gate")}}; true']
              stdout: last
              hooks: {shell: [{_on: end, cmd: './notify {{swarm.Home.File("events")}}'}]}
              uses: [{lfn: b/x, type: input}]
              profiles: {pegasus: {exitcode.successmsg: open} }
            """);

        CommandResult failed = await RunAsync(swarm, folder, "--input-dir", folder);
        swarm.Open("gate");
        (await RunAsync(swarm, folder, "--input-dir", folder, "--resume")).AssertSuccess();

        Assert.Equal(1, failed.ExitCode);
        Assert.Contains("did not print its success message", failed.Output);
        Assert.Contains(
            $"--results {folder}/results --agent {swarm.Founder.Name} --input-dir {folder} --resume", failed.Output);
        Assert.Single(swarm.Executions());
        Assert.Equal(["error sh_gated", "success sh_gated"], File.ReadAllLines(swarm.Home.File("events")));
        Assert.Equal(
            ["a/x a\n", "db 0\n1\n2\n", "errors oops\n", "last b\nopen", "state saved\n"], FilesIn(folder, "results"));
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task A_replica_that_is_missing_or_wrong_is_fetched_from_its_next_source()
    {
        string server = $"http://127.0.0.1:{LoopbackPort.Reserve()}/";
        using HttpListener listener = new() { Prefixes = { server } };
        listener.Start();
        Task serving = ServeAsync(listener);
        TestSwarm swarm = await solo.UseAsync();
        string folder = Directory.CreateDirectory(swarm.Home.File("mirrors")).FullName;
        swarm.Home.File("mirrors/workflow.yml", $$"""
            pegasus: 5.0.4
            name: mirrors
            transformationCatalog: {transformations: [{name: cat, sites: [{name: condorpool, pfn: /bin/cat}]}]}
            replicaCatalog:
              replicas:
              - lfn: in
                checksum: {sha256: {{Digest.Of("/right"u8)}}}
                pfns: [{pfn: '{{server}}missing'}, {pfn: '{{server}}wrong'}, {pfn: '{{server}}right'}]
            jobs: [{id: a, name: cat, stdin: in, stdout: out}]
            """);

        (await RunAsync(swarm, folder)).AssertSuccess();

        Assert.Equal(["out /right"], FilesIn(folder, "results"));
        listener.Stop();
        await Assert.ThrowsAnyAsync<Exception>(() => serving.WaitAsync(s_limit));
    }

    private static async Task ServeAsync(HttpListener listener)
    {
        while (true)
        {
            HttpListenerContext call = await listener.GetContextAsync();
            byte[] body = System.Text.Encoding.UTF8.GetBytes(call.Request.Url!.AbsolutePath);
            call.Response.StatusCode = call.Request.Url.AbsolutePath == "/missing" ? 404 : 200;
            call.Response.ContentLength64 = body.Length;
            if (call.Request.HttpMethod == "GET")
            {
                await call.Response.OutputStream.WriteAsync(body);
            }

            call.Response.Close();
        }
    }

    // Writes a workflow with the API of Pegasus, and runs its commands by hand into the folder "out".
    private static async Task<string> GenerateAsync(TestSwarm swarm, params string[] shape)
    {
        string folder = Directory.CreateDirectory(swarm.Home.File(shape[0])).FullName;
        string script = Path.Combine(SwarmBinary.Repository, "tests", "Swarm.EndToEndTests", "pegasus_workflows.py");
        string python = RequiresToolAttribute.Find(RequiresToolAttribute.PegasusPython)!;
        string[][] commands = [[python, script, .. shape], ["/bin/sh", "by-hand.sh"]];
        foreach (string[] command in commands)
        {
            await using ChildProgram program = ChildProgram.Start(command, swarm.Home.Variables, folder);
            (await program.WaitAsync(s_limit)).AssertSuccess();
        }

        Assert.NotEmpty(FilesIn(folder, "out"));
        return folder;
    }

    private static async Task<CommandResult> RunAsync(TestSwarm swarm, string folder, params string[] flags)
    {
        await using ChildProgram run = swarm.Home.Start(
        [
            "campaign", "run", Path.Combine(folder, "workflow.yml"), "--results", Path.Combine(folder, "results"),
            "--agent", swarm.Founder.Name, .. flags,
        ]);
        return await run.WaitAsync(s_limit);
    }

    private static string[] FilesIn(string parent, string name)
    {
        string folder = Path.Combine(parent, name);
        return
        [
            .. Directory.EnumerateFiles(folder, "*", SearchOption.AllDirectories).Order(StringComparer.Ordinal)
                .Where(file => Path.GetFileName(file) != ".swarm-results")
                .Select(file => $"{Path.GetRelativePath(folder, file)} {File.ReadAllText(file)}"),
        ];
    }
}
