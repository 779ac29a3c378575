using System.Diagnostics;

namespace Swarm.Cli.Campaign;

/// <summary>The folders to which <c>dotnet run</c> writes. Without them it fails with a stack trace.</summary>
/// <param name="Data">The folder below which it builds.</param>
/// <param name="Home">What replaces a home folder that is read-only; null if nothing needs to.</param>
internal sealed record DotnetFolders(string Data, string? Home)
{
    /// <summary>The variable that replaces the home folder for <c>dotnet</c>.</summary>
    internal const string HomeVariable = "DOTNET_CLI_HOME";

    /// <summary>Creates the folders.</summary>
    /// <exception cref="HostConfigurationException">There is no place for them.</exception>
    internal static DotnetFolders Create(Func<string, string?> variable)
    {
        string data = CreateData();
        return new DotnetFolders(data, Creating(() => CreateHome(variable, data)));
    }

    /// <summary>Creates the data folder alone, which is all that the built-in compiler needs.</summary>
    /// <exception cref="HostConfigurationException">There is no place for it.</exception>
    internal static string CreateData() => Creating(() => Environment.GetFolderPath(
        Environment.SpecialFolder.LocalApplicationData, Environment.SpecialFolderOption.Create));

    /// <summary>Creates a home below the data folder if the user's is read-only, and returns it; else null.</summary>
    internal static string? CreateHome(Func<string, string?> variable, string data)
    {
        bool hasHome = !string.IsNullOrEmpty(variable(HomeVariable)) || data.Length == 0
            || variable("HOME") is not { Length: > 0 } home || TryCreate(Path.Combine(home, ".dotnet"));
        return hasHome ? null : Directory.CreateDirectory(Path.Combine(data, "swarm-dotnet")).FullName;
    }

    /// <summary>Sets the variables of a <c>dotnet</c> that compiles.</summary>
    internal void Configure(ProcessStartInfo start)
    {
        if (Home is { } home)
        {
            start.Environment[HomeVariable] = home;
        }

        // At its first use, the SDK would report that it cannot verify its workloads, of which a campaign needs none.
        start.Environment["DOTNET_SKIP_WORKLOAD_INTEGRITY_CHECK"] = "true";
    }

    private static T Creating<T>(Func<T> create)
    {
        try
        {
            return create();
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            throw new HostConfigurationException(
                $"Compiling a campaign needs a writable folder ({refused.Message.TrimEnd('.')}). If your home folder "
                + $"is read-only, set XDG_DATA_HOME and {HomeVariable} to one that is not.",
                refused);
        }
    }

    private static bool TryCreate(string folder)
    {
        try
        {
            return Directory.CreateDirectory(folder).Exists;
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }
}
