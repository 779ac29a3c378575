namespace Swarm.Plugins.Dask;

/// <summary>
/// The key of one cluster, with a self-signed certificate. The scheduler, the nannies, the workers and the script use
/// it for mutual TLS and trust no other, so only an account that can read the file can connect.
/// </summary>
internal static class DaskKey
{
    private const string Tls = "DASK_DISTRIBUTED__COMM__TLS__";

    /// <summary>Writes the key and its certificate to an owner-only file.</summary>
    internal static void Write(string path, string pem)
    {
        using StreamWriter file = new(path, new FileStreamOptions
        {
            Mode = FileMode.CreateNew,
            Access = FileAccess.Write,
            UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite,
        });
        file.Write(pem);
    }

    /// <summary>The variables that make Dask use the file. They override the user's configuration files.</summary>
    internal static Dictionary<string, string> VariablesFor(string path)
    {
        Dictionary<string, string> variables = new() { [$"{Tls}CA_FILE"] = path };
        foreach (string role in (string[])["SCHEDULER", "WORKER", "CLIENT"])
        {
            variables[$"{Tls}{role}__CERT"] = path;
            variables[$"{Tls}{role}__KEY"] = path;
        }

        return variables;
    }
}
