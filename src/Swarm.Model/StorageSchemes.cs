namespace Swarm.Model;

/// <summary>The URL schemes that are not built in, and which an agent offers if it has a command for them.</summary>
/// <remarks>
/// Such a scheme is also a valid name of an agent, so <c>root://x</c> in a stored log is a path at an agent. The URL is
/// stored as <c>url:root://x</c>, which no older release accepts. An agent offers a scheme as an entry among its
/// plugins, which older releases keep and ignore.
/// </remarks>
internal static class StorageSchemes
{
    /// <summary>What precedes such a URL in a reference.</summary>
    internal const string Mark = "url:";

    private const string ReadOnly = "(read-only)";

    /// <summary>The schemes of each preset, by the name of its main program.</summary>
    internal static IReadOnlyDictionary<string, string[]> Presets { get; } = new Dictionary<string, string[]>
    {
        ["xrdcp"] = ["root", "roots"],
        ["rclone"] = ["davs", "dav", "webdavs", "webdav", "gs"],
        ["gfal-copy"] = ["gsiftp", "srm"],
        ["pelican"] = ["osdf", "pelican", "stash"],
        ["iget"] = ["irods"],
    };

    /// <summary>Whether a word can be such a scheme.</summary>
    internal static bool CanBe(string word) => Names.IsToken(word, AgentId.MaxLength) && !IsBuiltIn(word);

    internal static bool IsBuiltIn(string scheme) => scheme == "ftp" || DataRef.IsReservedScheme(scheme);

    /// <summary>The entry among an agent's plugins that offers a scheme.</summary>
    internal static string OfferOf(string scheme, bool canSend) => $"{scheme}://{(canSend ? "" : ReadOnly)}";

    /// <summary>The scheme that an entry among an agent's plugins offers; null for a plugin.</summary>
    internal static string? OfferedBy(string entry) => entry.Split("://") is [var scheme, _] ? scheme : null;

    /// <summary>Makes a URL, whose path is normalized like that of any other reference.</summary>
    /// <param name="scheme">The scheme, in lower case.</param>
    /// <param name="rest">What follows <c>://</c>.</param>
    /// <exception cref="FormatException">It is not a plain URL of a file or folder.</exception>
    internal static DataRef.Uri UrlOf(string scheme, string rest)
    {
        string shown = DataRef.Redact($"{scheme}://{rest.Split('?')[0]}");
        string[] parts = rest.Split('/', 2);
        string? problem = parts switch
        {
            _ when !CanBe(scheme) => $"cannot follow '{Mark}': write that only before a scheme that a command adds",
            _ when rest.Contains('?') || (parts[0].Split('@') is [var user, _, ..] && user.Contains(':')) =>
                "has a password or a query, which a list of processes would show: put credentials into the agent's "
                + "movers.commandCredentials",
            _ when rest.AsSpan().ContainsAny('*', '#') => "has a '*' or '#': name one file or folder",
            [['-' or '.', ..], ..] => "has no valid host: write SCHEME://HOST/PATH",
            _ => null,
        };
        if (problem is not null)
        {
            throw new FormatException($"'{Printable.Of(shown, 200)}' {problem}");
        }

        RefPath.RefuseControls(parts[0], shown);
        string path = parts is [_, var below] ? RefPath.Normalize(below, shown) : "";
        return parts[0].Length + path.Length > 0
            ? new DataRef.Uri(scheme, path.Length > 0 ? $"{parts[0]}/{path}" : parts[0])
            : throw new FormatException($"'{Printable.Of(shown)}' names no file");
    }

    /// <summary>A URL as its tools take it. XRootD's path is relative unless two slashes follow the host.</summary>
    internal static string Spell(string scheme, string rest) =>
        scheme is "root" or "roots" && rest.Split('/', 2) is [var host, var path]
            ? $"{scheme}://{host}//{path.TrimStart('/')}" : $"{scheme}://{rest}";

    /// <summary>Whether the text of a reference is such a URL.</summary>
    internal static bool IsMarked(string text) =>
        text.StartsWith(Mark, StringComparison.Ordinal) && text.Contains("://", StringComparison.Ordinal);

    /// <summary>Whether an input, a mirror or an output of an activity is such a URL.</summary>
    internal static bool AreIn(ActivitySpec activity) =>
        activity.Outputs.Any(output => output is DataRef.Uri { IsMarked: true }) || activity.Inputs.Any(
            input => input.Ref is DataRef.Uri { IsMarked: true } || input.Mirrors.Any(mirror => mirror.IsMarked));

    /// <summary>Why an agent with these plugins cannot transfer an activity's data; null if it can.</summary>
    /// <remarks>Every bid asks this, so it allocates nothing for an activity without such URLs.</remarks>
    internal static string? FindObstacle(ActivitySpec activity, IReadOnlyList<string> plugins)
    {
        for (int i = 0; i < activity.Inputs.Count; i++)
        {
            if (activity.Inputs[i] is { Ref: DataRef.Uri { IsMarked: true } url } input && !CanRead(input, plugins))
            {
                return DescribeMissing(url.Scheme);
            }
        }

        for (int i = 0; i < activity.Outputs.Count; i++)
        {
            if (activity.Outputs[i] is DataRef.Uri { IsMarked: true } url && !Offers(plugins, url, canSend: true))
            {
                return Offers(plugins, url, canSend: false)
                    ? $"it can only read {url.Scheme}:// (add 'put' to its entry in movers.commands)"
                    : DescribeMissing(url.Scheme);
            }
        }

        return null;
    }

    private static bool CanRead(ActivityInput input, IReadOnlyList<string> plugins) =>
        input.Mirrors.Prepend((DataRef.Uri)input.Ref).Any(
            url => !url.IsMarked || Offers(plugins, url, canSend: true) || Offers(plugins, url, canSend: false));

    private static bool Offers(IReadOnlyList<string> plugins, DataRef.Uri url, bool canSend) =>
        plugins.Contains(OfferOf(url.Scheme, canSend), StringComparer.Ordinal);

    private static string DescribeMissing(string scheme) => $"it has no command for {scheme}:// ("
        + (Presets.FirstOrDefault(one => one.Value.Contains(scheme)).Key is { } program
            ? $"install {program}" : "add one to movers.commands") + " and restart it)";
}
