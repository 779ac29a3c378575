using Swarm.Model;

namespace Swarm.Cli.Agent;

/// <summary>Which signals the <c>OTEL_*</c> variables ask an agent to export.</summary>
/// <remarks>
/// This decides what the OpenTelemetry SDK leaves to its host, without loading the SDK: a signal is exported only if
/// it has an endpoint, and never to the SDK's default one.
/// </remarks>
internal sealed class TelemetrySettings
{
    private const string Sampler = "OTEL_TRACES_SAMPLER";
    private const string ParentBased = "parentbased_";

    private readonly Dictionary<string, string?> _variables;
    private readonly List<string> _warnings = [];

    private TelemetrySettings(Dictionary<string, string?> variables)
    {
        _variables = variables;
        if (!string.Equals(Get("OTEL_SDK_DISABLED"), "true", StringComparison.OrdinalIgnoreCase))
        {
            Traces = IsExported("TRACES");
            Metrics = IsExported("METRICS");

            // Log lines name users, paths and commands, so the common endpoint alone does not send them away.
            Logs = (Get("OTEL_LOGS_EXPORTER") ?? Get("OTEL_EXPORTER_OTLP_LOGS_ENDPOINT")) is not null
                && IsExported("LOGS");
        }

        // A campaign's spans have a made-up parent that is always sampled, which would defeat these samplers. The trace
        // id follows from the campaign's id, so all agents still decide alike.
        if (Get(Sampler) is { } sampler && sampler.StartsWith(ParentBased, StringComparison.OrdinalIgnoreCase))
        {
            _variables[Sampler] = sampler[ParentBased.Length..];
        }
    }

    /// <summary>Whether spans are exported.</summary>
    internal bool Traces { get; }

    /// <summary>Whether metrics are exported.</summary>
    internal bool Metrics { get; }

    /// <summary>Whether the agent's log is exported.</summary>
    internal bool Logs { get; }

    /// <summary>Whether anything is exported.</summary>
    internal bool IsEnabled => Traces || Metrics || Logs;

    /// <summary>The variables as the SDK is to read them.</summary>
    internal IReadOnlyDictionary<string, string?> Variables => _variables;

    /// <summary>Problems with the variables. None of them prevents an agent from starting.</summary>
    internal IReadOnlyList<string> Warnings => [.. _warnings.Distinct()];

    /// <summary>Reads an environment; an empty variable counts as unset.</summary>
    internal static TelemetrySettings Read(IEnumerable<KeyValuePair<string, string>> variables) => new(variables
        .Where(pair => pair.Key.StartsWith("OTEL_", StringComparison.Ordinal) && !string.IsNullOrWhiteSpace(pair.Value))
        .ToDictionary(pair => pair.Key, string? (pair) => pair.Value.Trim()));

    private bool IsExported(string signal)
    {
        string exporter = $"OTEL_{signal}_EXPORTER";
        string[] exporters = (Get(exporter) ?? "otlp").ToLowerInvariant().Split(',', StringSplitOptions.TrimEntries);
        string endpoint = MostSpecific(signal, "ENDPOINT");
        if (exporters.Contains("none") || Get(endpoint) is not { } url)
        {
            return false;
        }

        // The value is not repeated: a URL may hold a password.
        if (!Uri.TryCreate(url, UriKind.Absolute, out Uri? parsed) || parsed.Scheme is not ("http" or "https"))
        {
            _warnings.Add($"{endpoint} is not an http or https URL, so nothing is sent there. Write http://HOST:PORT.");
            return false;
        }

        if (exporters.FirstOrDefault(name => name != "otlp") is { } unknown)
        {
            _warnings.Add(
                $"{exporter} names '{Printable.Of(unknown, 40)}'; only otlp and none are supported. Using otlp.");
        }

        string protocol = MostSpecific(signal, "PROTOCOL");
        if (Get(protocol) is { } wanted and not ("grpc" or "http/protobuf"))
        {
            _warnings.Add(
                $"{protocol} is '{Printable.Of(wanted, 40)}'; only grpc and http/protobuf are supported.");
        }

        return true;
    }

    private string MostSpecific(string signal, string setting) =>
        $"OTEL_EXPORTER_OTLP_{signal}_{setting}" is var own && Get(own) is not null
            ? own : $"OTEL_EXPORTER_OTLP_{setting}";

    private string? Get(string name) => _variables.GetValueOrDefault(name);
}
