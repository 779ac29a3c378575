using System.Text.Json;
using Xunit;

namespace Swarm.EndToEndTests;

/// <summary>
/// The llm policy and <c>analyze --ai</c> against the real llama.cpp server. Its model has random weights, so an answer
/// is valid only because the server enforces the schema. That proves the protocol, and nothing about any model.
/// </summary>
[Trait("Tier", "Full")]
public sealed class LlamaServerTests(TestPrograms programs, ITestOutputHelper output) : IClassFixture<TestPrograms>
{
    private const string Key = "sk-for-llama-only";

    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(8);

    private readonly int _port = LoopbackPort.Reserve();

    private string Endpoint => $"http://127.0.0.1:{_port}/v1";

    [RequiresTool(RequiresToolAttribute.LlamaServer)]
    public async Task A_simulated_run_gets_answers_within_the_schema_and_the_limit_and_replays_without_the_server()
    {
        await using TestHome home = new();
        await using ChildProgram server = await StartServerAsync(home);
        string file = ExperimentOf(home, "{jobs: 3, duration: 4s}");

        JsonElement run = await RunAsync(home, file, "out");
        JsonElement cut = await RunAsync(home, file, "cut", "--set", "adviser.maxTokens=5");
        await server.KillAsync();

        AssertAnswered(run);
        Assert.Contains("cut off; raise 'adviser.maxTokens'", cut.GetProperty("warnings")[0].GetString());
        Assert.Equal(run.ToString(), (await RunAsync(home, file, "again", "--replay", "out")).ToString());
    }

    [RequiresTool(RequiresToolAttribute.LlamaServer, "nats-server")]
    public async Task A_real_agent_asks_the_model_and_its_key_is_in_no_result_or_command_line()
    {
        await using TestHome home = new();
        await using ChildProgram server = await StartServerAsync(home);

        // The jobs wait for the adviser's first call, and then look for the key in all command lines.
        home.File("jobs.cs", $$"""
            using Swarm.Sdk;
            Campaign campaign = new("jobs");
            for (int i = 0; i < 6; i++)
            {
                campaign.Step("job", i).Bash(
                    "until grep -qs Question {{home.Folder}}/swarm-lab-*/*/policy.jsonl; do sleep 0.2; done; "
                    + "! grep -qsFf {{home.File("key")}} /proc/[0-9]*/cmdline").Takes(TimeSpan.FromSeconds(60));
            }

            await campaign.DispatchAsync();
            """);

        JsonElement run = await RunAsync(home, ExperimentOf(home, "{file: jobs.cs}"), "out", "--backend", "local");

        AssertAnswered(run);
        Assert.All(
            Directory.GetFiles(home.File("out"), "*", SearchOption.AllDirectories),
            file => Assert.DoesNotContain(Key, File.ReadAllText(file)));
    }

    [RequiresTool(RequiresToolAttribute.LlamaServer, "nats-server")]
    public async Task Analyze_shows_the_explanation_of_the_schema_or_names_the_token_limit()
    {
        await using TestSwarm swarm = await TestSwarm.StartAsync(programs, output, "a");
        await using ChildProgram server = await StartServerAsync(swarm.Home);
        string id = await swarm.DispatchAsync("a", "broken", "--bash", "fails", "exit 3");
        await swarm.WaitForEndAsync(id, "a");

        Assert.Equal("{", (await AnalyzeAsync(200)).Json.GetProperty("ai").GetProperty("explanation").GetString());
        Assert.Contains("cut off; raise SWARM_AI_MAX_TOKENS", (await AnalyzeAsync(5)).Error);

        async Task<CommandResult> AnalyzeAsync(int tokens)
        {
            await using ChildProgram analyze = swarm.Home.Start(
                ["campaign", "analyze", id, "--ai", "--ai-endpoint", Endpoint, "--ai-model", "random", "-o", "json"],
                new("SWARM_AI_KEY", Key), new("SWARM_AI_MAX_TOKENS", $"{tokens}"), new("SWARM_AI_TIMEOUT", "400"));
            return (await analyze.WaitAsync(s_limit)).AssertSuccess();
        }
    }

    private static void AssertAnswered(JsonElement run)
    {
        JsonElement first = run.GetProperty("modelAnswers")[0];
        Assert.Equal("", first.GetProperty("detail").GetString());
        Assert.NotEmpty(first.GetProperty("decisions").EnumerateArray());
        Assert.Equal(100, run.GetProperty("metrics").GetProperty("completed_percent").GetDouble());
    }

    private static async Task<JsonElement> RunAsync(TestHome home, string file, string to, params string[] flags)
    {
        await using ChildProgram lab =
            home.Start(["lab", "run", file, "--to", to, .. flags], [new("TMPDIR", home.Folder)]);
        (await lab.WaitAsync(s_limit)).AssertSuccess();
        return JsonElement.Parse(File.ReadAllText(Directory.GetFiles(home.File($"{to}/runs")).Single()));
    }

    private string ExperimentOf(TestHome home, string workload) => home.File("experiment.yaml", $$"""
        agents: {count: 1, cores: 1}
        workload: {{workload}}
        policy: llm
        adviser: {endpoint: "{{Endpoint}}", model: random, keyFile: key, objectives: "@all: be fair", timeout: 5m}
        seeds: 1
        """);

    private async Task<ChildProgram> StartServerAsync(TestHome home)
    {
        RandomModel.Write(home.File("random.gguf"));
        File.SetUnixFileMode(home.File("key", Key), UnixFileMode.UserRead);
        ChildProgram server = ChildProgram.Start(
            [
                RequiresToolAttribute.Find(RequiresToolAttribute.LlamaServer)!, "--model", home.File("random.gguf"),
                "--host", "127.0.0.1", "--port", $"{_port}", "--api-key-file", home.File("key"), "--offline",
                "--threads", "1", "--parallel", "1", "--temp", "0",
            ],
            [new("HOME", home.Folder), new("MKL_NUM_THREADS", "1")]);
        using HttpClient http = new(new SocketsHttpHandler { UseProxy = false }) { Timeout = s_limit };
        await Until.HoldsAsync(async () => server.HasExited || await IsHealthyAsync(), s_limit, "llama-server is up");
        Assert.False(server.HasExited, string.Join('\n', server.Error));
        return server;

        async Task<bool> IsHealthyAsync()
        {
            try
            {
                return await http.GetStringAsync($"http://127.0.0.1:{_port}/health") is not null;
            }
            catch (HttpRequestException)
            {
                return false;
            }
        }
    }
}
