using System.Net;
using System.Text.RegularExpressions;
using Swarm.Formats.Yaml;
using Swarm.Lab.Backends.Daemons;

namespace Swarm.Lab.Files;

/// <summary>Reads the inventory of the ssh backend.</summary>
internal static partial class InventoryReader
{
    private const int MaxHosts = 1000;

    /// <exception cref="FormatException">
    /// The file is invalid; the message lists the problems with their lines.
    /// </exception>
    internal static Inventory Read(string path, Func<string, string?> variable, CancellationToken cancellationToken)
    {
        YamlSection root = Fields.Open(path, "an inventory", variable, cancellationToken).Root;
        root.Allow("hosts", "sshConfig", "identity", "knownHosts", "program", "folder", "latencies");
        InventoryHost[] hosts = [.. root.Sections("hosts").Take(MaxHosts + 1).Select(HostOf)];
        if (hosts.Length is 0 or > MaxHosts)
        {
            root.Error(
                "hosts", $"the inventory needs 1 to {MaxHosts} hosts",
                "list them as in '- {ssh: me@host, address: 10.0.0.1}'");
        }
        else if (hosts.DistinctBy(host => host.Site is null).Count() > 1)
        {
            root.Error("hosts", "only some hosts have a 'site'", "give one to all or to none");
        }
        else if (hosts.Distinct().Count() < hosts.Length)
        {
            root.Error("hosts", "a host is listed twice", "remove one");
        }

        Inventory inventory = new(hosts)
        {
            SshConfig = LocalFile(root, "sshConfig"),
            Identity = LocalFile(root, "identity"),
            KnownHosts = LocalFile(root, "knownHosts"),
            Program = RemotePath(root, "program"),
            Folder = RemotePath(root, "folder"),
            EmulatesLatencies = root.Choice("latencies", ["real", "emulated"]) == "emulated",
        };
        Fields.ThrowIfInvalid(root.File);
        return inventory;
    }

    private static InventoryHost HostOf(YamlSection host)
    {
        host.Allow("ssh", "port", "address", "site");
        string ssh = host.RequiredText("ssh") ?? "host";
        if (!Destination().IsMatch(ssh))
        {
            host.Error("ssh", $"{Diagnostics.Quote(ssh)} is not a destination", "write HOST or USER@HOST");
        }

        // IPAddress also reads '10.1' and '7', which nobody means.
        string address = host.Text("address") ?? ssh.Split('@')[^1];
        if (!IPAddress.TryParse(address, out IPAddress? parsed) || (!address.Contains(':') && $"{parsed}" != address)
            || parsed.Equals(IPAddress.Any) || parsed.Equals(IPAddress.IPv6Any))
        {
            host.Error(
                "address", $"{Diagnostics.Quote(address)} is not an IP address of one host",
                "write as 'address' the one at which the other hosts reach it");
        }

        return new InventoryHost(
            ssh, host.Whole("port", 1, 65535), address, host.Text("site") is { } site ? SiteMap.AsName(site) : null);
    }

    // ssh expands '%' and '${' in these paths.
    private static string? LocalFile(YamlSection root, string key)
    {
        string? path = root.FilePath(key);
        if (path is not null
            && (!File.Exists(path) || path.Any(c => c is '"' or '%' or '$' or '\\' || char.IsControl(c))))
        {
            root.Error(
                key, $"{Diagnostics.Quote(path)} cannot be used",
                "name an existing file without \", %, $ or \\ in its path");
        }

        return path;
    }

    private static string? RemotePath(YamlSection root, string key)
    {
        string? path = root.Text(key);
        if (path is not null && (!path.StartsWith('/') || path.Any(char.IsControl)))
        {
            root.Error(key, $"'{key}' is {Diagnostics.Quote(path)}", "write an absolute path on the hosts");
        }

        return path;
    }

    [GeneratedRegex(@"^([A-Za-z0-9_][A-Za-z0-9_.-]{0,63}@)?[A-Za-z0-9_:][A-Za-z0-9_.:-]{0,252}\z")]
    private static partial Regex Destination();
}
