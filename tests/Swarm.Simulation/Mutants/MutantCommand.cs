using Swarm.Simulation.Runs;

namespace Swarm.Simulation.Mutants;

/// <summary>Builds each mutant from a copy of the core, and runs the simulator against it to find the bug.</summary>
internal static class MutantCommand
{
    private const string All = """
        <Project DefaultTargets="Build">
          <ItemGroup>
            <Mutant Include="*/src/Mutant.csproj" />
          </ItemGroup>
          <Target Name="Restore">
            <MSBuild Projects="@(Mutant)" Targets="Restore" BuildInParallel="true" />
          </Target>
          <Target Name="Build">
            <MSBuild Projects="@(Mutant)" Targets="Build" BuildInParallel="true" ContinueOnError="true" />
          </Target>
        </Project>
        """;

    private static readonly string[] s_options = ["--only", "--seconds"];
    private static readonly string[] s_flags = ["--build", "--built"];

    internal static async Task<int> RunAsync(IReadOnlyList<string> args, Action<string> write)
    {
        Arguments arguments = Arguments.Parse(args, s_flags, s_options);
        string root = RepositoryRoot();
        string list = File.ReadAllText(Path.Combine(root, "tests", "Swarm.Simulation", "Mutants", "mutants.txt"));
        TimeSpan limit = TimeSpan.FromSeconds(arguments.Number("--seconds", 120));
        string[] only = arguments.Text("--only", "").Split(',', StringSplitOptions.RemoveEmptyEntries);
        MutantRun[] runs =
        [
            .. Mutant.Read(list).Where(mutant => only.Length == 0 || only.Contains(mutant.Name))
                .Select(mutant => new MutantRun(root, mutant, limit)),
        ];
        if (!arguments.Has("--built"))
        {
            await BuildAsync(root, runs);
        }

        if (arguments.Has("--build"))
        {
            return 0;
        }

        int missed = 0;
        write("| mutant | command | found by | after | violation |");
        write("| --- | --- | --- | --- | --- |");
        foreach (MutantRun run in runs)
        {
            string line = await run.FindAsync();
            missed += run.IsFound ? 0 : 1;
            write(line);
        }

        write(missed == 0 ? "all were found" : $"{missed} were not found");
        return missed == 0 ? 0 : 1;
    }

    // One build for all, because starting the SDK takes longer than compiling.
    private static async Task BuildAsync(string root, MutantRun[] runs)
    {
        Array.ForEach(runs, run => run.Make());
        string folder = Path.Combine(root, "artifacts", "mutants");
        File.WriteAllText(Path.Combine(folder, "all.proj"), All);
        await MutantRun.StartAsync(
            TimeSpan.FromMinutes(20), "build all.proj -nologo -v quiet -c Release -clp:ErrorsOnly", folder);
    }

    /// <summary>The folder of the solution this program was built from.</summary>
    internal static string RepositoryRoot()
    {
        DirectoryInfo? folder = new(AppContext.BaseDirectory);
        while (folder is not null && !File.Exists(Path.Combine(folder.FullName, "Swarm.sln")))
        {
            folder = folder.Parent;
        }

        return folder?.FullName
            ?? throw new ArgumentException("mutants are made from the sources: run this inside the repository");
    }
}
