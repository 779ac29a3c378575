using System.Globalization;

namespace Swarm.Plugins.Movers;

/// <summary>Connects rsync to an rsync daemon: <c>rsync://[user@]host[:port]/module/path</c>.</summary>
internal sealed class DaemonRoute(string? passwordFile) : IRsyncRoute
{
    /// <inheritdoc/>
    public string Name => "rsync";

    /// <inheritdoc/>
    public string Scheme => "rsync";

    /// <inheritdoc/>
    public string Description => "rsync daemons: rsync://[user@]host[:port]/module/path; not encrypted";

    /// <inheritdoc/>
    public TimeSpan StartCost => TimeSpan.FromMilliseconds(100);

    /// <inheritdoc/>
    public IEnumerable<string> Missing()
    {
        if (passwordFile is not null && !File.Exists(passwordFile))
        {
            yield return $"movers.rsyncPasswordFile names '{passwordFile}', which does not exist";
        }
    }

    /// <inheritdoc/>
    public IReadOnlyList<string> Options(RemoteHost host) =>
        passwordFile is null ? ["--contimeout=20"] : ["--contimeout=20", $"--password-file={passwordFile}"];

    /// <inheritdoc/>
    public string Address(RemoteHost host) => string.Create(
        CultureInfo.InvariantCulture, $"rsync://{host.Login}{(host.Port > 0 ? $":{host.Port}" : "")}/{host.Path}");

    // A 3.5.0 daemon does not find listed files relative to a subfolder of its module, only relative to the module
    // itself. The part before '/./' is omitted from the local path.
    /// <inheritdoc/>
    public (string Root, string Prefix) Folder(RemoteHost host)
    {
        string module = host.Path.Split('/')[0];
        string below = host.Path[module.Length..].Trim('/');
        return ($"{Address(host with { Path = module })}/", below.Length == 0 ? "" : $"{below}/./");
    }
}
