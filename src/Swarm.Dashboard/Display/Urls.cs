namespace Swarm.Dashboard.Display;

/// <summary>Builds the dashboard's URLs. Every value is escaped.</summary>
public static class Urls
{
    private static readonly AsyncLocal<string?> s_prefix = new();

    /// <summary>The list of campaigns.</summary>
    public static string Home => $"{Prefix}/";

    public static string Agents => $"{Prefix}/swarm";

    /// <summary>The dashboard's random path, after that of a proxy, for the current request.</summary>
    internal static string Prefix
    {
        get => s_prefix.Value ?? "";
        set => s_prefix.Value = value;
    }

    public static string Asset(string name) => $"{Prefix}/assets/{name}";

    public static string Campaign(string id) => $"{Prefix}/campaigns/{Uri.EscapeDataString(id)}";

    public static string Activities(string campaign) => $"{Campaign(campaign)}/activities";

    public static string Runs(string campaign) => $"{Campaign(campaign)}/runs";

    public static string Activity(string campaign, int index) => $"{Campaign(campaign)}/activities/{index}";

    public static string Download(OutputFile file) =>
        $"{Prefix}/files/{file.Digest}".With("name", RefPath.BaseName(file.Path));

    public static string Preview(OutputFile file) => $"{Prefix}/previews/{file.Digest}";

    public static string Text(OutputFile file) =>
        $"{Prefix}/texts/{file.Digest}".With("name", RefPath.BaseName(file.Path));

    /// <summary>The page that lists the files of a data reference.</summary>
    public static string Data(string reference) => $"{Prefix}/data".With("ref", reference);

    /// <summary>Adds a query parameter, unless its value is null or empty.</summary>
    public static string With(this string url, string name, object? value) => value?.ToString() is { Length: > 0 } text
        ? $"{url}{(url.Contains('?') ? '&' : '?')}{name}={Uri.EscapeDataString(text)}" : url;
}
