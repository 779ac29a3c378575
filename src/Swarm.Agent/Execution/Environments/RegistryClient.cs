using System.Text;
using System.Text.Json.Nodes;
using Swarm.Agent.Configuration;
using Swarm.Agent.Execution.Processes;
using Swarm.Agent.Platform;
using Swarm.Agent.Staging.Transfers;
using Swarm.Plugins;
using Swarm.Plugins.Movers;

namespace Swarm.Agent.Execution.Environments;

/// <summary>Reads one repository with skopeo, with the settings and credentials that apply to one owner.</summary>
internal sealed class RegistryClient
{
    private const long MaxManifestBytes = 4 << 20;

    private static readonly TimeSpan s_manifestLimit = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan s_pullLimit = TimeSpan.FromHours(6);

    private static readonly string[] s_silent =
        ["dial tcp", "i/o timeout", "handshake timeout", "connection reset", "unexpected EOF", ": EOF"];
    private static readonly string[] s_busy =
    [
        "toomanyrequests", "too many requests", "internal server error", "bad gateway", "service unavailable",
        "gateway time",
    ];

    private readonly ProcessRunner _runner;
    private readonly KnownServers _servers;
    private readonly RegistryOptions? _settings;

    /// <exception cref="SwarmException">The agent does not pull this image for this owner.</exception>
    internal RegistryClient(ProcessRunner runner, KnownServers servers, ImageName image, DataOwner owner)
    {
        _runner = runner;
        _servers = servers;
        _settings = runner.Options.Registries
            .Where(one => image.IsBelow(one.Prefix) && (one.Owners.Count == 0 || OwnerList.Includes(one.Owners, owner)))
            .MaxBy(one => one.Prefix.Length);
        if (_settings is null && runner.Options.OnlyListedRegistries)
        {
            throw new SwarmException(
                ErrorCode.PluginRefused,
                $"execution.registries does not list {image.Repository} for {owner}; ask an operator to add it, or "
                + "use an image file");
        }
    }

    /// <summary>Whether it logs in, so that what it reads is not for every owner.</summary>
    internal bool HasCredentials => _settings?.User is not null;

    /// <summary>Downloads a manifest or an index.</summary>
    /// <param name="image">What to read.</param>
    /// <param name="scratch">A folder for temporary files.</param>
    /// <param name="cancellationToken">Ends skopeo.</param>
    /// <exception cref="SwarmException">The registry does not deliver it.</exception>
    internal async Task<byte[]> ReadManifestAsync(ImageName image, string scratch, CancellationToken cancellationToken)
    {
        const string Name = "manifest";
        ProcessSpec inspect = Skopeo(scratch, ["inspect", "--raw", .. LoginFlags("--", scratch), image.Source]) with
        {
            OutputFile = Name,
            TimeLimit = s_manifestLimit,
        };
        await RunAsync(inspect, image, cancellationToken);
        string file = Path.Combine(scratch, Name);
        byte[] bytes = new FileInfo(file).Length <= MaxManifestBytes
            ? await File.ReadAllBytesAsync(file, cancellationToken) : [];
        if (ImageManifest.IsSchema1(bytes))
        {
            throw new SwarmException(
                ErrorCode.PluginRefused,
                $"the image {image} has Docker's obsolete schema 1; use a newer build, or convert it with "
                + $"'skopeo copy {image.Source} docker-archive:image.tar' and write .Container(\"image.tar\")");
        }

        return image.Digest is not { } expected || Digest.Of(bytes) == expected ? bytes : throw new SwarmException(
            ErrorCode.PluginRefused, $"the registry sent another manifest than that of {image}; tell its operator");
    }

    /// <summary>Downloads an image's blobs into a new folder, each under its digest.</summary>
    /// <returns>That folder, which is in <paramref name="scratch"/>.</returns>
    /// <exception cref="SwarmException">The registry does not deliver them.</exception>
    internal async Task<string> PullAsync(ImageName image, string scratch, CancellationToken cancellationToken)
    {
        const string Name = "blobs";
        string[] arguments = ["copy", "--quiet", .. LoginFlags("--src-", scratch), image.Source, $"dir:{Name}"];
        await RunAsync(Skopeo(scratch, arguments), image, cancellationToken);
        return Path.Combine(scratch, Name);
    }

    private static string LoginFileIn(string scratch) => Path.Combine(scratch, "login.json");

    // Without --no-creds, every owner would use the logins of the agent's user.
    private string[] LoginFlags(string prefix, string scratch) =>
    [
        HasCredentials ? $"{prefix}authfile={LoginFileIn(scratch)}" : $"{prefix}no-creds",
        .. _settings is { Insecure: true } ? [$"{prefix}tls-verify=false"] : Array.Empty<string>(),
    ];

    private ProcessSpec Skopeo(string scratch, string[] arguments) => new()
    {
        FileName = EnvironmentTools.FindSkopeo(_runner.Options) ?? throw new SwarmException(
            ErrorCode.PluginRefused, EnvironmentTools.GetRegistryProblem(_runner.Options) ?? "there is no skopeo"),
        Arguments = arguments,
        WorkingDirectory = scratch,
        Environment = EnvironmentTools.NetworkVariables(_runner.Options),
        TimeLimit = s_pullLimit,
    };

    private static Outage? OutageOf(ProcessResult result)
    {
        bool Says(string words) => result.ErrorTail.Contains(words, StringComparison.OrdinalIgnoreCase);
        return s_busy.Any(Says) ? Outage.BusyServer
            : s_silent.Any(Says) || result.End == ProcessEnd.TimedOut ? Outage.SilentServer : null;
    }

    private Task RunAsync(ProcessSpec skopeo, ImageName image, CancellationToken cancellationToken) =>
        _servers.CallAsync($"docker://{image.Host}", () => RunLoggedInAsync(skopeo, image, cancellationToken));

    private async Task RunLoggedInAsync(ProcessSpec skopeo, ImageName image, CancellationToken cancellationToken)
    {
        string login = LoginFileIn(skopeo.WorkingDirectory);
        try
        {
            if (_settings is { User: { } user })
            {
                string password = SecretFile.Read(_settings.PasswordFile, "execution.registries: passwordFile");
                JsonObject entry = new()
                {
                    ["auth"] = Convert.ToBase64String(Encoding.UTF8.GetBytes($"{user}:{password}")),
                };
                DurableFile.Replace(
                    login, new JsonObject { ["auths"] = new JsonObject { [image.Host] = entry } }.ToJsonString());
            }

            ProcessResult result = await _runner.RunAsync(skopeo, cancellationToken);
            string remedy = result.ErrorTail.Contains("x509:", StringComparison.Ordinal)
                ? "check the registry's certificate, or start the agent with its CA in SSL_CERT_FILE"
                : "check its name, and the agent's execution.registries";

            // Its one long line would be cut before the cause.
            EnvironmentTools.Require(
                result with { ErrorTail = result.ErrorTail.Replace(": ", ":\n", StringComparison.Ordinal) },
                $"the image {image} cannot be pulled; {remedy}",
                OutageOf(result));
        }
        finally
        {
            File.Delete(login);
        }
    }
}
