namespace Swarm.Formats.Pegasus.Planning;

/// <summary>The variables that <c>pegasus-plan</c> sets itself, and that catalogs can therefore use.</summary>
internal static class PlannerVariables
{
    /// <summary>The value of a variable; null if it is not set.</summary>
    internal static string? Read(string name, Func<string, string?> environment, PegasusOptions options) =>
        environment(name) ?? (name == "PWD" ? options.CurrentFolder
            : FolderOf(name) is { } folder ? Path.Combine(environment("PEGASUS_HOME") ?? "/usr", folder) : null);

    private static string? FolderOf(string name) => name switch
    {
        "PEGASUS_HOME" => "",
        "PEGASUS_BIN_DIR" => "bin",
        "PEGASUS_CONF_DIR" => "etc",
        "PEGASUS_SHARE_DIR" => "share/pegasus",
        "PEGASUS_JAVA_DIR" => "share/pegasus/java",
        "PEGASUS_SCHEMA_DIR" => "share/pegasus/schema",
        "PEGASUS_PYTHON_DIR" => "lib/pegasus/python",
        _ => null,
    };
}
