using Swarm.EndToEndTests.Support;
using Xunit;

namespace Swarm.EndToEndTests;

/// <summary>What an agent exports under the standard <c>OTEL_*</c> variables.</summary>
[Trait("Tier", "Full")]
public sealed class TelemetryTests
{
    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(2);

    [RequiresTool("nats-server")]
    public async Task The_common_endpoint_alone_gets_spans_and_metrics_by_grpc_but_no_log()
    {
        await using OtlpReceiver collector = await OtlpReceiver.StartAsync(grpc: true);

        await RunCampaignAsync($"OTEL_EXPORTER_OTLP_ENDPOINT={collector.Url}");

        Assert.All(
            ["dispatch", "execute", "service.name\u0012\a\n\u0005swarm", "service.instance.id\u0012\v\n\tobserved1"],
            text => Assert.Contains(text, collector.BodiesAt("TraceService/Export"), StringComparison.Ordinal));
        Assert.Contains(
            "swarm.activities.ended", collector.BodiesAt("MetricsService/Export"), StringComparison.Ordinal);
        Assert.Empty(collector.BodiesAt("LogsService"));
    }

    [RequiresTool("nats-server")]
    public async Task Each_signal_has_its_own_endpoint_protocol_and_headers_and_can_be_turned_off()
    {
        await using OtlpReceiver http = await OtlpReceiver.StartAsync(grpc: false);
        await using OtlpReceiver grpc = await OtlpReceiver.StartAsync(grpc: true);

        await RunCampaignAsync(
            $"OTEL_EXPORTER_OTLP_TRACES_ENDPOINT={http.Url}/my/spans",
            "OTEL_EXPORTER_OTLP_TRACES_PROTOCOL=http/protobuf",
            "OTEL_EXPORTER_OTLP_TRACES_HEADERS=tenant=beamline",
            $"OTEL_EXPORTER_OTLP_ENDPOINT={grpc.Url}",
            "OTEL_EXPORTER_OTLP_HEADERS=tenant=site",
            "OTEL_METRICS_EXPORTER=none",
            "OTEL_LOGS_EXPORTER=otlp",
            "OTEL_SERVICE_NAME=my-service",
            "OTEL_RESOURCE_ATTRIBUTES=site.hall=hall-7");

        Assert.All(http.Exports, export => Assert.Equal(("/my/spans", "beamline"), (export.Path, export.Tenant)));
        Assert.All(
            ["execute", "my-service", "hall-7"],
            text => Assert.Contains(text, http.BodiesAt("/my/spans"), StringComparison.Ordinal));
        Assert.All(grpc.Exports, export => Assert.Equal(
            ("/opentelemetry.proto.collector.logs.v1.LogsService/Export", "site"), (export.Path, export.Tenant)));
        Assert.Contains("is Completed", grpc.BodiesAt("LogsService"), StringComparison.Ordinal);
    }

    [RequiresTool("nats-server")]
    public async Task A_parent_based_sampler_applies_to_the_spans_of_campaigns()
    {
        await using OtlpReceiver collector = await OtlpReceiver.StartAsync(grpc: false);

        await RunCampaignAsync(
            $"OTEL_EXPORTER_OTLP_ENDPOINT={collector.Url}",
            "OTEL_EXPORTER_OTLP_PROTOCOL=http/protobuf",
            "OTEL_TRACES_SAMPLER=parentbased_traceidratio",
            "OTEL_TRACES_SAMPLER_ARG=0");

        Assert.Equal(["/v1/metrics"], collector.Exports.Select(export => export.Path).Distinct());
    }

    [RequiresTool("nats-server")]
    public async Task Traces_can_be_turned_off_alone()
    {
        await using OtlpReceiver collector = await OtlpReceiver.StartAsync(grpc: true);

        await RunCampaignAsync($"OTEL_EXPORTER_OTLP_ENDPOINT={collector.Url}", "OTEL_TRACES_EXPORTER=none");

        Assert.Contains("MetricsService", Assert.Single(collector.Exports.Select(export => export.Path).Distinct()));
    }

    [RequiresTool("nats-server")]
    public async Task A_disabled_sdk_is_not_loaded()
    {
        await using OtlpReceiver collector = await OtlpReceiver.StartAsync(grpc: true);

        string mapped = await RunCampaignAsync(
            SwarmBinary.Managed, $"OTEL_EXPORTER_OTLP_ENDPOINT={collector.Url}", "OTEL_SDK_DISABLED=true");

        Assert.Contains("Swarm.Agent.dll", mapped, StringComparison.Ordinal);
        Assert.DoesNotContain("OpenTelemetry", mapped, StringComparison.Ordinal);
        Assert.Empty(collector.Exports);
    }

    private static Task<string> RunCampaignAsync(params string[] variables) =>
        RunCampaignAsync(SwarmBinary.Command, variables);

    // Runs a campaign on an agent, which then stops and flushes. Returns the files that the agent had mapped.
    private static async Task<string> RunCampaignAsync(IReadOnlyList<string> swarm, params string[] variables)
    {
        await using TestHome home = new();
        IEnumerable<KeyValuePair<string, string?>> inherited = Environment.GetEnvironmentVariables().Keys.Cast<string>()
            .Where(name => name.StartsWith("OTEL_", StringComparison.Ordinal))
            .Select(name => KeyValuePair.Create(name, (string?)null));
        await using ChildProgram agent = ChildProgram.Start(
            [.. swarm, .. "agent start --name observed1 --port 0 --accept-data-loss --set plugins=noop".Split(' ')],
            [.. home.Variables, .. inherited, .. variables.Select(text => text.Split('=', 2)).Select(
                pair => KeyValuePair.Create(pair[0], (string?)pair[1]))],
            home.Folder);
        await Until.HoldsAsync(
            () => agent.HasExited || agent.Error.Any(line => line.Contains(" is ready at ", StringComparison.Ordinal)),
            s_limit,
            "it is ready");
        Assert.False(agent.HasExited, string.Join('\n', agent.Error));
        (await home.RunAsync("campaign", "run", home.File("one.json", WorkflowText.Waiting("one", 0)))).AssertSuccess();
        string mapped = await File.ReadAllTextAsync($"/proc/{agent.ProcessId}/maps");
        (await home.RunAsync("agent", "stop")).AssertSuccess();
        (await agent.WaitAsync(s_limit)).AssertSuccess();
        return mapped;
    }
}
