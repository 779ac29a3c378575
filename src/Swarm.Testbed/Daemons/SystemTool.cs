namespace Swarm.Testbed;

/// <summary>Finds and runs programs of the system, such as <c>ip</c> and <c>mount</c>.</summary>
internal static class SystemTool
{
    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(5);

    /// <summary>The path of a program, or null. Also searches the folders that only root has on its PATH.</summary>
    internal static string? Find(string tool) =>
        $"{Environment.GetEnvironmentVariable("PATH")}:/usr/sbin:/sbin:/usr/local/sbin".Split(':')
            .Where(Path.IsPathRooted)
            .Select(folder => Path.Combine(folder, tool))
            .FirstOrDefault(File.Exists);

    /// <summary>Runs a program to completion.</summary>
    /// <exception cref="InvalidOperationException">It is not installed, or it failed.</exception>
    internal static async Task RunAsync(string tool, params string[] arguments)
    {
        string path = Find(tool) ?? throw new InvalidOperationException($"{tool} is not installed");
        await using ChildProgram program = ChildProgram.Start([path, .. arguments], []);
        CommandResult result = await program.WaitAsync(s_limit);
        if (result.ExitCode != 0)
        {
            throw new InvalidOperationException($"{tool} failed: {result.Error}");
        }
    }
}
