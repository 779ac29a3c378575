namespace Swarm.EndToEndTests.Support;

/// <summary>
/// The builds that classes share. <c>test.sh</c> makes them before any agent starts, for the tests with the trait
/// <c>Needs</c>, and sets <c>SWARM_PREBUILT</c>. Otherwise the first test that needs one makes it.
/// </summary>
internal static class CheckoutBuild
{
    internal static readonly KeyValuePair<string, string?> DemoConfiguration =
        new("DEMO_CONFIGURATION", SwarmBinary.Configuration == "release" ? "Release" : "Debug");

    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(60);
    private static readonly SemaphoreSlim s_turn = new(1);
    private static readonly HashSet<string> s_built = [];

    /// <summary>For the trait <c>Needs=Demo</c>.</summary>
    internal static Task BuildDemoAsync() => RunOnceAsync("./demo.sh", "--build-only");

    /// <summary>For the trait <c>Needs=Packages</c>.</summary>
    internal static Task BuildPackagesAsync() => RunOnceAsync("tests/build-packages.sh");

    /// <summary>Puts the demo's tool where the microscopy campaign expects it.</summary>
    internal static async Task InstallMicroscopyAsync(TestAgent agent)
    {
        await BuildDemoAsync();
        File.Copy(
            $"{SwarmBinary.Repository}/artifacts/demo/{SwarmBinary.Configuration}/microscopy",
            $"{Directory.CreateDirectory($"{agent.StateFolder}/data/bin").FullName}/microscopy");
    }

    private static async Task RunOnceAsync(params string[] command)
    {
        await s_turn.WaitAsync();
        try
        {
            if (Environment.GetEnvironmentVariable("SWARM_PREBUILT") is null && !s_built.Contains(command[0]))
            {
                await using ChildProgram build = ChildProgram.Start(
                    ["nice", .. command],
                    [
                        .. AmbientEnvironment.Variables, .. TestPrograms.BuildVariables, DemoConfiguration,
                        new("SWARM_PUBLISHED", SwarmBinary.Published),
                    ],
                    SwarmBinary.Repository);
                (await build.WaitAsync(s_limit)).AssertSuccess();
                s_built.Add(command[0]);
            }
        }
        finally
        {
            s_turn.Release();
        }
    }
}
