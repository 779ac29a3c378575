using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Swarm.IntegrationTests.Execution;
using Swarm.Model;
using Swarm.Plugins;
using Swarm.Sdk;
using Swarm.Sdk.Views;
using Xunit;

namespace Swarm.IntegrationTests.Agents;

/// <summary>Webhooks of a full agent, which reach only the two loopback listeners of the test.</summary>
[Trait("Tier", "Full")]
public sealed class WebhookTests
{
    private readonly ConcurrentQueue<(string Path, string Key, string Token, JsonNode Body)> _requests = new();

    [RequiresTool("nats-server")]
    public async Task Webhooks_are_retried_with_one_id_and_reach_only_what_the_operator_lists()
    {
        using CancellationTokenSource limit = new(TimeSpan.FromMinutes(4));
        using TempFolder folder = new();
        await using WebApplication unlisted = await ListenAsync("unlisted", "");
        await using WebApplication listed = await ListenAsync("listed", unlisted.Urls.Single());
        string url = listed.Urls.Single();
        WriteSecret(folder.Below("url"), $"{url}/secret-path");
        WriteSecret(folder.Below("token"), "secret-token\n");
        await using LiveSwarm swarm = await LiveSwarm.StartAsync();
        swarm.Configure = options => options with
        {
            Webhooks = new WebhookOptions
            {
                Hosts = [new Uri(url).Authority],
                Endpoints = [new() { Name = "chat", UrlFile = folder.Below("url"), TokenFile = folder.Below("token") }],
                Timeout = TimeSpan.FromSeconds(5),
            },
        };
        using SwarmClient client = SwarmClient.Connect((await swarm.AddAsync("alpha")).Options.Socket);

        Campaign campaign = new("<hooked>");
        campaign.Noop("work");
        campaign.Webhook("flaky", $"{url}/flaky").AsHook(HookEvent.Success);
        campaign.Webhook("unused", $"{url}/unused").AsHook(HookEvent.Failure);
        campaign.Webhook("moved", $"{url}/moved").AsHook(HookEvent.Start);
        campaign.Webhook("silent", $"{url}/silent").AsHook(HookEvent.Start).Retry(0);
        campaign.Webhook("other", $"{unlisted.Urls.Single()}/other").AsHook(HookEvent.Start);
        campaign.Webhook("named", "chat").AsHook(HookEvent.End);
        await client.PlanAsync(campaign, limit.Token);
        Assert.Empty(_requests);

        using CampaignRun run = await campaign.DispatchAsync(client, limit.Token);
        List<CampaignEvent> events = await run.Events(0, limit.Token).ToListAsync();
        CampaignReport report = await run.ShowAsync(limit.Token);
        Dictionary<string, string> messages = report.Activities.ToDictionary(one => one.Name, one => one.Message);

        Assert.Equal(ActivityState.Completed, report.Summary.State);
        var flaky = _requests.Where(one => one.Path == "listed/flaky").ToArray();
        Assert.True(flaky.Length >= 2);
        Assert.Equal((string)flaky[0].Body["id"]!, Assert.Single(flaky.Select(one => one.Key).Distinct()));
        Assert.Equal(
            ("success", run.Id, "<hooked>"),
            ((string)flaky[0].Body["event"]!, (string)flaky[0].Body["campaign"]!,
                (string)flaky[0].Body["campaignName"]!));
        Assert.Contains("redirects are not followed", messages["moved"]);
        Assert.Contains("did not answer within 5 s", messages["silent"]);
        Assert.Contains("'webhooks.hosts' does not list", messages["other"]);
        Assert.DoesNotContain(_requests, one => one.Path == "listed/unused" || one.Path.Contains("unlisted"));
        Assert.Equal("Bearer secret-token", _requests.First(one => one.Path == "listed/secret-path").Token);
        Assert.Contains("answered 403", messages["named"]);
        Assert.DoesNotContain(events, one => one.Message.Contains("secret"));

        Campaign fired = new("fired");
        fired.Metadata("trigger", "reads").Metadata("trigger-file", "run/<s1>.fq");
        fired.Step("trim").Bash("echo no adapter >&2; exit 3");
        fired.Webhook("tell", $"{url}/tell").AsHook(HookEvent.Failure);
        using CampaignRun failed = await fired.DispatchAsync(client, limit.Token);
        await failed.Events(0, limit.Token).ToListAsync();

        var told = _requests.First(one => one.Path == "listed/tell").Body;
        Assert.Equal(("reads", "run/<s1>.fq"), ((string)told["trigger"]!, (string)told["file"]!));
        Assert.Contains("no adapter", (string)told["error"]!);
        Assert.Matches(@"for run/&lt;s1&gt;\.fq: failure trim: .*no adapter", (string)told["text"]!);
    }

    private static void WriteSecret(string path, string text)
    {
        File.WriteAllText(path, text);
        File.SetUnixFileMode(path, UnixFileMode.UserRead);
    }

    private async Task<WebApplication> ListenAsync(string name, string redirect)
    {
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        WebApplication app = builder.Build();
        app.Run(async http =>
        {
            string path = name + http.Request.Path;
            bool isFirst = _requests.All(one => one.Path != path);
            _requests.Enqueue((
                path,
                http.Request.Headers["Idempotency-Key"].ToString(),
                http.Request.Headers.Authorization.ToString(),
                (await JsonNode.ParseAsync(http.Request.Body))!));
            switch (http.Request.Path.Value)
            {
                case "/flaky" when isFirst:
                    http.Response.StatusCode = 503;
                    break;
                case "/moved":
                    http.Response.Redirect(redirect, permanent: false, preserveMethod: true);
                    break;
                case "/silent":
                    await Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, http.RequestAborted);
                    break;
                case "/secret-path":
                    http.Response.StatusCode = 403;
                    await http.Response.WriteAsync("secret-token is not valid");
                    break;
            }
        });
        await app.StartAsync();
        return app;
    }
}
