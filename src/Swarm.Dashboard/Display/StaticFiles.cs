namespace Swarm.Dashboard.Display;

/// <summary>The embedded style sheet, script and icon.</summary>
public static class StaticFiles
{
    public static string Styles { get; } = Read("dashboard.css");

    public static string Script { get; } = Read("dashboard.js");

    public static string Icon { get; } = Read("icon.svg");

    private static string Read(string name)
    {
        using StreamReader reader = new(typeof(StaticFiles).Assembly.GetManifestResourceStream(name)!);
        return reader.ReadToEnd();
    }
}
