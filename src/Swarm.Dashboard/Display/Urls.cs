namespace Swarm.Dashboard.Display;

/// <summary>Builds the dashboard's URLs. Every value is escaped.</summary>
public static class Urls
{
    public static string Campaign(string id) => $"/campaigns/{Uri.EscapeDataString(id)}";

    public static string Activities(string campaign) => $"{Campaign(campaign)}/activities";

    public static string Runs(string campaign) => $"{Campaign(campaign)}/runs";

    public static string Activity(string campaign, int index) => $"{Campaign(campaign)}/activities/{index}";

    public static string Download(OutputFile file) => $"/files/{file.Digest}".With("name", RefPath.BaseName(file.Path));

    public static string Preview(OutputFile file) => $"/previews/{file.Digest}";

    public static string Text(OutputFile file) => $"/texts/{file.Digest}".With("name", RefPath.BaseName(file.Path));

    /// <summary>The page that lists the files of a data reference.</summary>
    public static string Data(string reference) => "/data".With("ref", reference);

    /// <summary>Adds a query parameter, unless its value is null or empty.</summary>
    public static string With(this string url, string name, object? value) => value?.ToString() is { Length: > 0 } text
        ? $"{url}{(url.Contains('?') ? '&' : '?')}{name}={Uri.EscapeDataString(text)}" : url;
}
