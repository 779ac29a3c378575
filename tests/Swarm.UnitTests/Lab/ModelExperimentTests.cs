using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Swarm.Tests.Models;
using Xunit;

namespace Swarm.UnitTests.Lab;

/// <summary>Simulated experiments with the llm policy against a scripted endpoint, and their replay.</summary>
public sealed class ModelExperimentTests : IAsyncLifetime
{
    private const string Key = "sk-opensesame";

    private readonly LabFolder _lab = new();
    private ScriptedModel _model = null!;

    // The first job outlasts the first call, also on a busy machine.
    private string Experiment => $$"""
        agents: {count: 1, cores: 1}
        workload: {jobs: 4, duration: 100s}
        policy: llm
        adviser: {endpoint: "{{_model.Endpoint}}", model: m, keyFile: key, objectives: Last first., timeout: 90s}
        seeds: 1
        """;

    public async ValueTask InitializeAsync()
    {
        File.SetUnixFileMode(_lab.Write("key", Key), UnixFileMode.UserRead);
        _model = await ScriptedModel.StartAsync();
        _model.Respond = (call, http) => ScriptedModel.AnswerAsync(
            http, ScriptedModel.Decide((call.State.GetProperty("waiting").GetArrayLength(), "start", $"by {Key}")));
    }

    public async ValueTask DisposeAsync()
    {
        await _model.DisposeAsync();
        _lab.Dispose();
    }

    [Fact]
    public async Task The_answers_order_the_jobs_and_replay_without_the_endpoint_or_the_key()
    {
        await _lab.RunAsync(0, Experiment);
        JsonElement run = _lab.FirstRun();
        string[] started = [.. run.GetProperty("witness").EnumerateArray()
            .Select(one => one.GetProperty("activity").GetString()!).Distinct()];
        Assert.Equal(started[1..].OrderDescending(), started[1..]);
        Assert.Equal(0, run.GetProperty("metrics").GetProperty("policy_fallback_percent").GetDouble());
        Assert.Equal($"Bearer {Key}", _model.Calls.First().Authorization);
        AssertNoKey();

        _model.Calls.Clear();
        File.Delete(_lab.PathOf("key"));
        Directory.Move(_lab.PathOf("out"), _lab.PathOf("recorded"));
        await _lab.RunAsync(0, Experiment, "--replay", _lab.PathOf("recorded"));

        Assert.Equal(run.ToString(), _lab.FirstRun().ToString());
        Assert.Empty(_model.Calls);
    }

    [Fact]
    public async Task A_replay_that_cannot_be_identical_is_refused()
    {
        await _lab.RunAsync(0, Experiment, "--to", _lab.PathOf("recorded"));
        foreach ((string flag, string value, string cause) in new[]
        {
            ("--set", "workload.jobs=5", "question 1 to the model has no recorded answer"),
            ("--set", "adviser.model=other", "question 1"),
            ("--set", "workload.jobs=1", "left over"),
            ("--set", "seeds=2", "no answers for seed 2"),
            ("--set", "policy=swarm", "nothing to replay"),
            ("--backend", "local", "--backend sim"),
            ("--to", _lab.PathOf("recorded/"), "overwrite"),
        })
        {
            await _lab.RunAsync(2, Experiment, "--replay", _lab.PathOf("recorded"), flag, value);
            Assert.Contains(cause, _lab.Last.Error);
        }
    }

    [Theory]
    [InlineData(4, "fell back to the default policy")]
    [InlineData(1, "The model gave no answer")]
    public async Task Figures_of_the_default_policy_are_marked(int jobs, string warning)
    {
        _model.Respond = (_, http) =>
        {
            http.Response.StatusCode = 401;
            return http.Response.WriteAsJsonAsync(new { error = new { message = $"bad key {Key}" } });
        };

        await _lab.RunAsync(0, Experiment, "--set", $"workload.jobs={jobs}", "--set", "workload.duration=3s");

        Assert.Equal(100, _lab.FirstRun().GetProperty("metrics").GetProperty("policy_fallback_percent").GetDouble());
        Assert.Contains(warning, _lab.Last.Output);
        Assert.Contains(warning, _lab.Read("out/report.html"));
        AssertNoKey();
    }

    [Fact]
    public async Task The_model_sees_the_experiment_s_agents_and_empty_answers_are_marked()
    {
        _model.Respond = (_, http) => ScriptedModel.AnswerAsync(http, ScriptedModel.Decide());
        await _lab.RunAsync(0, Experiment, "--set", "workload.duration=3s");
        Assert.Equal("agent-1", _model.Calls.First().State.GetProperty("agents")[0].GetProperty("name").GetString());
        Assert.Contains("No answer of the model had a decision", _lab.Last.Output);
    }

    [Fact]
    public async Task A_budget_that_is_used_up_is_marked()
    {
        await _lab.RunAsync(0, Experiment, "--set", "workload.duration=3s", "--set", "adviser.callsPerHour=1");
        Assert.Contains("withheld calls beyond these 1", _lab.Last.Output);
    }

    private void AssertNoKey() => Assert.All(
        Directory.GetFiles(_lab.PathOf("out"), "*", SearchOption.AllDirectories).Select(File.ReadAllText)
            .Append(_lab.Last.Output + _lab.Last.Error),
        text => Assert.DoesNotContain(Key, text));
}
