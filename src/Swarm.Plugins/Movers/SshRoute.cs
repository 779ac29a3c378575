namespace Swarm.Plugins.Movers;

/// <summary>Connects rsync over ssh: <c>sftp://[user@]host[:port]/path</c>, if both sides have rsync.</summary>
internal sealed class SshRoute(SshLogin login) : IRsyncRoute
{
    /// <inheritdoc/>
    public string Name => "rsync-ssh";

    /// <inheritdoc/>
    public string Scheme => "sftp";

    /// <inheritdoc/>
    public string Description => "rsync over ssh: sftp://[user@]host[:port]/path, where both sides have rsync";

    /// <inheritdoc/>
    public TimeSpan StartCost => TimeSpan.FromSeconds(1);

    /// <inheritdoc/>
    public IEnumerable<string> Missing() => login.Missing();

    /// <inheritdoc/>
    public IReadOnlyList<string> Options(RemoteHost host) => ["-e", $"ssh {string.Join(' ', login.Arguments(host))}"];

    /// <inheritdoc/>
    public string Address(RemoteHost host) => $"{host.Login}:{PathOf(host)}";

    /// <inheritdoc/>
    public (string Root, string Prefix) Folder(RemoteHost host) => ($"{Address(host)}/", "");

    /// <summary>The remote path: absolute, or relative to the home folder after <c>/~/</c>.</summary>
    internal static string PathOf(RemoteHost host) =>
        host.Path.StartsWith("~/", StringComparison.Ordinal) ? host.Path[2..] : $"/{host.Path}";
}
