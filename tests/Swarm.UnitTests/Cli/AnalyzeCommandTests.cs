using System.Net;
using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Swarm.Analysis.Findings;
using Swarm.Analysis.Traces;
using Swarm.Cli;
using Swarm.Cli.Insight;
using Swarm.Cli.Output;
using Swarm.Sdk;
using Swarm.UnitTests.Analysis;
using Xunit;

namespace Swarm.UnitTests.Cli;

/// <summary>
/// The output of <c>swarm campaign analyze</c>. For <c>--ai</c>, a local stand-in for the chat completions API takes
/// the place of a model.
/// </summary>
public sealed class AnalyzeCommandTests : IAsyncLifetime
{
    private const string Key = "opensesame";

    private readonly CapturedContext _cli = new();
    private readonly List<(string Path, string Authorization, JsonElement Body)> _requests = [];
    private WebApplication _model = null!;
    private RequestDelegate _answer = http => Complete(http, "F1 is the cause.");

    public async ValueTask InitializeAsync()
    {
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0));
        _model = builder.Build();
        _model.Run(async http =>
        {
            JsonElement body = await JsonSerializer.DeserializeAsync<JsonElement>(http.Request.Body);
            _requests.Add((http.Request.Path, http.Request.Headers.Authorization.ToString(), body));
            await _answer(http);
        });
        await _model.StartAsync();
        _cli.Variables["SWARM_AI_ENDPOINT"] = $"{_model.Urls.Single()}/v1";
        _cli.Variables["SWARM_AI_MODEL"] = "stand-in";
        _cli.Variables["SWARM_AI_KEY"] = Key;
    }

    public async ValueTask DisposeAsync() => await _model.DisposeAsync();

    [Fact]
    public async Task The_text_has_the_evidence_the_effects_and_the_next_steps_and_nothing_is_sent()
    {
        Assert.Equal(ExitCode.Done, await RunAsync());

        Assert.Equal(
            """
            Campaign 'test' (c1): Failed
            2 activities: 1 failed, 1 skipped. Found 1 root cause.

            F1 error [file-not-found] 'load' failed: the program did not find a file (exit code 1)
              evidence    ann: /home/bob/x/a.csv opensesame: No such file or directory
              from        load, attempt 1 on a
              command     load --password hunter2
              details     It cost 1 attempt and 1 s of work.
              blocks      1 activity
              effects     1 activity was skipped: plot
              next        Read its output:
                            swarm activity logs c1/load
                          Correct the path, or declare the file with .Reads(…): an activity starts in an empty folder.
                          Run the corrected campaign with its options, reusing what succeeded:
                            swarm campaign run FILE --resume c1

            """,
            _cli.Output);
        Assert.Empty(_requests);
    }

    [Fact]
    public async Task Show_prompt_sends_nothing_and_prints_exactly_what_ai_sends()
    {
        await RunAsync(ai: true, showsPrompt: true);
        string shown = _cli.Output;
        Assert.Empty(_requests);

        await RunAsync(ai: true);

        (string path, string authorization, JsonElement body) = Assert.Single(_requests);
        Assert.Equal(("/v1/chat/completions", $"Bearer {Key}"), (path, authorization));
        Assert.Equal(
            ["max_tokens", "messages", "model", "response_format"],
            body.EnumerateObject().Select(field => field.Name).Order());
        Assert.Equal(
            shown, Assert.Single(body.GetProperty("messages").EnumerateArray()).GetProperty("content").GetString());
        Assert.Contains("evidence: <user>: <home>/a.csv <secret>: No such file", shown, StringComparison.Ordinal);
        Assert.DoesNotContain("hunter2", shown, StringComparison.Ordinal);
        Assert.EndsWith("(it may be wrong)\n  F1 is the cause.\n", _cli.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_answer_is_plain_text_and_no_key_means_no_header()
    {
        _cli.Variables.Remove("SWARM_AI_KEY");
        _answer = http => Complete(http, "\e[2Jone\r\n\u202etwo\a\u009b");

        await RunAsync(ai: true, form: OutputForm.Json);

        Assert.Equal("[2Jone\ntwo", _cli.Json.GetProperty("ai").GetProperty("explanation").GetString());
        Assert.Equal("", Assert.Single(_requests).Authorization);
    }

    [Theory]
    [InlineData("'eos'", "'F1'")]
    [InlineData("null", "'F1'")]
    [InlineData("'length'", "'F1'")]
    [InlineData("'stop'", @"'{\'explanation\':\'F1\'}'")]
    [InlineData("'stop'", @"'```json\n{\'explanation\':\'F1\'}\n```'")]
    [InlineData("'stop'", "[{'type':'thinking','thinking':[]},{'type':'text','text':'F1'}]")]
    [InlineData("'eos_token'", "'<think>LONG</think>F1'")]
    [InlineData("'stop'", "'LONG</think>F1'")]
    public async Task The_answer_of_any_server_is_shown_without_its_reasoning(string finish, string content)
    {
        _answer = http => http.Response.WriteAsync(
            $$"""{'choices':[{'message':{'content':{{content}}},'finish_reason':{{finish}}}]}""".Replace('\'', '"')
                .Replace("LONG", new string('x', 8400), StringComparison.Ordinal));

        await RunAsync(ai: true, form: OutputForm.Json);

        Assert.Equal("F1", _cli.Json.GetProperty("ai").GetProperty("explanation").GetString());
    }

    [Theory]
    [InlineData(401, "{\"error\":{\"message\":\"wrong key opensesame\"}}", "401")]
    [InlineData(500, "", "500")]
    [InlineData(307, "", "307")]
    [InlineData(200, "<html>", "not a chat completion")]
    [InlineData(200, "{\"choices\":[]}", "")]
    [InlineData(200, "huge", "buffer")]
    [InlineData(200, "hang", "no answer within 0.2 s")]
    [InlineData(200, "closed", "refused")]
    public async Task A_failing_endpoint_leaves_the_analysis_intact(int status, string body, string problem)
    {
        await RunAsync();
        string plain = _cli.Output;
        _cli.Variables["SWARM_AI_TIMEOUT"] = body == "hang" ? "0.2" : "120";
        _answer = http =>
        {
            http.Response.StatusCode = status;
            http.Response.Headers.Location = "/elsewhere";
            return body == "hang" ? Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, http.RequestAborted)
                : http.Response.WriteAsync(body == "huge" ? new string(' ', 2 << 20) : body);
        };
        await (body == "closed" ? _model.StopAsync() : Task.CompletedTask);

        Assert.Equal(ExitCode.Done, await RunAsync(ai: true));

        Assert.Equal(plain, _cli.Output);
        Assert.Matches($"^Warning: .* gave no explanation: .*{problem}.*\n$", _cli.Error);
        Assert.DoesNotContain(Key, _cli.Error, StringComparison.Ordinal);
        Assert.InRange(_requests.Count, 0, 1);
    }

    [Theory]
    [InlineData("SWARM_AI_ENDPOINT", "", "SWARM_AI_ENDPOINT")]
    [InlineData("SWARM_AI_ENDPOINT", "localhost:8000", "http or https")]
    [InlineData("SWARM_AI_MODEL", "", "SWARM_AI_MODEL")]
    [InlineData("SWARM_AI_KEY", "two\nlines", "one word")]
    [InlineData("SWARM_AI_MAX_TOKENS", "0", "SWARM_AI_MAX_TOKENS")]
    [InlineData("SWARM_AI_TIMEOUT", "soon", "SWARM_AI_TIMEOUT")]
    public async Task A_wrong_setting_is_named_after_the_analysis(string variable, string value, string remedy)
    {
        _cli.Variables[variable] = value;

        Assert.Equal(ExitCode.Usage, await RunAsync(ai: true, form: OutputForm.Json));

        JsonElement finding = Assert.Single(_cli.Json.GetProperty("findings").EnumerateArray());
        Assert.Equal("plot", finding.GetProperty("consequences")[0].GetProperty("activities")[0].GetString());
        Assert.Contains(remedy, _cli.Error, StringComparison.Ordinal);
        Assert.Empty(_requests);
    }

    [Fact]
    public void The_key_can_come_from_a_file_and_is_not_accepted_for_remote_plain_http()
    {
        string file = Path.GetTempFileName();
        File.WriteAllText(file, "from-file\n");
        string? Variable(string name) => name == "SWARM_AI_KEY_FILE" ? file : null;

        Assert.Equal("from-file", AiSettings.Read("https://model.invalid/v1", "m", Variable).Key);
        Assert.Throws<FormatException>(() => AiSettings.Read("http://model.invalid/v1", "m", Variable));
        File.Delete(file);
        Assert.Throws<FormatException>(() => AiSettings.ReadKey(Variable));
    }

    private static Task Complete(HttpContext http, string content) => http.Response.WriteAsJsonAsync(new
    {
        id = "1",
        created = 1,
        model = "stand-in",
        choices = new[] { new { index = 0, finish_reason = "stop", message = new { role = "assistant", content } } },
    });

    private Task<int> RunAsync(bool ai = false, bool showsPrompt = false, OutputForm form = OutputForm.Table)
    {
        ScriptedCampaign campaign = new();
        int load = campaign.Fail(
            campaign.Add("load"),
            $"exit code 1; stderr ends:\nann: /home/bob/x/a.csv {Key}: No such file or directory");
        campaign.Skip(campaign.Add("plot", load));
        CampaignTrace trace = campaign.Trace() with { Owner = "ann" };
        AnalysisContext facts =
            new() { Commands = new Dictionary<int, string[]> { [load] = ["load", "--password", "hunter2"] } };
        CommandContext context = _cli.Reset(form);
        return AnalyzeCommand.ReportAsync(
            new AnalyzeCommand.Options("last", ai, showsPrompt, null, null), trace, facts, context,
            CancellationToken.None);
    }
}
