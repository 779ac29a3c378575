using Swarm.Cli.Agent;
using Xunit;

namespace Swarm.UnitTests.Cli;

/// <summary>Which signals the <c>OTEL_*</c> variables turn on.</summary>
public sealed class TelemetrySettingsTests
{
    private const string Common = "EXPORTER_OTLP_ENDPOINT=http://127.0.0.1:1 ";

    [Theory]
    [InlineData("", "")]
    [InlineData("SERVICE_NAME=x TRACES_EXPORTER=otlp LOGS_EXPORTER=otlp EXPORTER_OTLP_ENDPOINT=", "")]
    [InlineData(Common, "traces metrics")]
    [InlineData(Common + "SDK_DISABLED=TRUE", "")]
    [InlineData(Common + "SDK_DISABLED=false", "traces metrics")]
    [InlineData(Common + "TRACES_EXPORTER=None", "metrics")]
    [InlineData(Common + "TRACES_EXPORTER=none METRICS_EXPORTER=none", "")]
    [InlineData(Common + "LOGS_EXPORTER=otlp", "traces metrics logs")]
    [InlineData("EXPORTER_OTLP_TRACES_ENDPOINT=http://127.0.0.1:1", "traces")]
    [InlineData("EXPORTER_OTLP_METRICS_ENDPOINT=https://127.0.0.1:1", "metrics")]
    [InlineData("EXPORTER_OTLP_LOGS_ENDPOINT=http://127.0.0.1:1", "logs")]
    [InlineData("EXPORTER_OTLP_LOGS_ENDPOINT=http://127.0.0.1:1 LOGS_EXPORTER=none", "")]
    public void A_signal_is_exported_only_to_an_endpoint_that_was_named(string variables, string signals)
    {
        TelemetrySettings settings = Read(variables);

        Assert.Equal(signals, SignalsOf(settings));
        Assert.Equal(signals.Length > 0, settings.IsEnabled);
        Assert.Empty(settings.Warnings);
    }

    [Theory]
    [InlineData("EXPORTER_OTLP_ENDPOINT=localhost:4317", "", "OTEL_EXPORTER_OTLP_ENDPOINT is not an http or https URL")]
    [InlineData(
        Common + "EXPORTER_OTLP_TRACES_ENDPOINT=/v1/traces", "metrics", "OTEL_EXPORTER_OTLP_TRACES_ENDPOINT is not")]
    [InlineData(Common + "METRICS_EXPORTER=prometheus", "traces metrics", "OTEL_METRICS_EXPORTER names 'prometheus'")]
    [InlineData(Common + "EXPORTER_OTLP_PROTOCOL=http/json", "traces metrics", "only grpc and http/protobuf")]
    public void A_value_that_cannot_be_honoured_gives_one_warning(string variables, string signals, string warning)
    {
        TelemetrySettings settings = Read(variables);

        Assert.Equal(signals, SignalsOf(settings));
        Assert.Contains(warning, Assert.Single(settings.Warnings));
    }

    private static TelemetrySettings Read(string variables) => TelemetrySettings.Read(variables
        .Split(' ', StringSplitOptions.RemoveEmptyEntries)
        .Select(text => text.Split('=', 2))
        .Select(pair => KeyValuePair.Create($"OTEL_{pair[0]}", pair[1])));

    private static string SignalsOf(TelemetrySettings settings) =>
        ((settings.Traces ? "traces " : "") + (settings.Metrics ? "metrics " : "") + (settings.Logs ? "logs" : ""))
        .Trim();
}
