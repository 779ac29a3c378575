using Xunit;

namespace Swarm.Tests;

/// <summary>
/// A test that needs external programs. It is skipped if one is missing, unless <c>SWARM_REQUIRE_TOOLS=1</c> (as in
/// CI), when it runs and fails.
/// </summary>
[AttributeUsage(AttributeTargets.Method)]
public sealed class RequiresToolAttribute : FactAttribute
{
    /// <summary>A nats-server that can replicate the log, which <c>scripts/install.sh</c> unpacks.</summary>
    public const string ReplicatingNats = "nats-2.15/nats-server";

    /// <summary>The nats-server that Swarm 0.5.0 installed, for the tests of upgrades.</summary>
    public const string EarlierNats = "nats-2.10/nats-server";

    /// <summary>The Python of the conda-forge environment, which has the client of MCP.</summary>
    public const string ForgePython = "conda-forge/bin/python3";

    /// <summary>The same Python, once the tools of the slow tests are installed, such as the API of Pegasus.</summary>
    public const string PegasusPython = "conda-forge/bin/pegasus-python";

    /// <summary>The C library of RHEL 8, from conda-forge. Its loader and other parts are beside it.</summary>
    public const string OldGlibc = "conda-forge/old-glibc/libc-2.28.so";

    /// <summary>A Python that has Jupyter's server and jupyter-server-proxy, from conda-forge.</summary>
    public const string JupyterPython = "jupyter/bin/python3";

    /// <summary>The soft IOC of EPICS from conda-forge. A Python with ophyd and scikit-learn is beside it.</summary>
    public const string SoftIoc = "epics/bin/softIoc";

    /// <summary>The server of llama.cpp, from conda-forge.</summary>
    public const string LlamaServer = "llama/bin/llama-server";

    /// <summary>rclone from conda-forge, which is also a WebDAV server.</summary>
    public const string Rclone = "storage/bin/rclone";

    /// <summary>The server of XRootD from conda-forge. Its clients are beside it.</summary>
    public const string Xrootd = "storage/bin/xrootd";

    /// <summary>The setup file of the Lmod that <c>scripts/install.sh</c> unpacks.</summary>
    public const string Lmod = "lmod/init/bash";

    /// <summary>Takes program names, such as <c>nats-server</c>, or absolute paths.</summary>
    public RequiresToolAttribute(params string[] tools) => Skip = GetSkipReason(tools);

    /// <summary>Whether the test needs root, for example to mount a small disk.</summary>
    public bool AsRoot
    {
        get;
        set
        {
            field = value;
            Skip ??= value && !Environment.IsPrivilegedProcess ? "injecting this fault needs root" : null;
        }
    }

    /// <summary>Whether the test needs a user who is bound by file modes. In CI it fails for root.</summary>
    public bool AsOrdinaryUser
    {
        get;
        set
        {
            field = value;
            Skip ??= value && Environment.IsPrivilegedProcess && !AreToolsRequired
                ? "root ignores file modes (scripts/as-user.sh)"
                : null;
        }
    }

    private static bool AreToolsRequired => Environment.GetEnvironmentVariable("SWARM_REQUIRE_TOOLS") == "1";

    // Debian does not package these. scripts/install.sh installs them below the build output if micromamba is
    // available; otherwise they are optional.
    private static readonly string[] s_condaForgeTools =
    [
        ForgePython, PegasusPython, LlamaServer, OldGlibc, "apptainer", "conda", "grpcurl", "micromamba",
        "parsl-perf", "prov-convert", "weed", JupyterPython, Rclone, Xrootd, SoftIoc,
    ];

    private static readonly string s_tools = TestTools.Folder;

    // scripts/install-htcondor.sh unpacks these, which only root can do.
    private static readonly string[] s_condorTools = ["condor_master", "condor_submit"];

    /// <summary>Why a test that needs these programs is skipped, or null if it runs.</summary>
    public static string? GetSkipReason(params string[] tools)
    {
        string[] missing = [.. tools.Where(tool => Find(tool) is null)];
        bool isRequired = AreToolsRequired
            && missing.Any(tool => s_condaForgeTools.Contains(tool) ? Find("micromamba") is not null
                : !s_condorTools.Contains(tool) || Environment.IsPrivilegedProcess);
        return missing.Length > 0 && !isRequired
            ? $"not installed: {string.Join(", ", missing)} (scripts/install.sh test)"
            : null;
    }

    /// <summary>The path of a program, or null. Also searches the folders that only root has on its PATH.</summary>
    public static string? Find(string tool) =>
        $"{Environment.GetEnvironmentVariable("PATH")}:/usr/sbin:/sbin:/usr/local/sbin".Split(':')
            .Concat([$"{s_tools}/htcondor/bin", $"{s_tools}/conda-forge/bin", s_tools])
            .Where(folder => folder.Length > 0)
            .Select(folder => Path.Combine(folder, tool))
            .FirstOrDefault(File.Exists);
}
