using System.Reflection;
using System.Runtime.Loader;
using Swarm.Sdk;
using Swarm.UnitTests.Formats.Pegasus;
using Xunit;

namespace Swarm.UnitTests.Cli;

/// <summary>A command pays for the start-up of Swarm.Formats and Swarm.Lab only if it needs them.</summary>
public sealed class LoadedAssemblyTests
{
    [Fact]
    public async Task Only_a_Pegasus_workflow_loads_the_formats_and_no_campaign_loads_the_lab()
    {
        using WorkflowFolder folder = new();
        string instance = folder.Write(
            "one.json",
            """
            {"name": "one", "schemaVersion": "1.5", "workflow": {"specification": {
              "tasks": [{"name": "a", "id": "a", "parents": [], "children": []}]}}}
            """);
        FreshProcess process = new();

        Assert.Equal(ExitCode.Done, await process.RunAsync("campaign", "plan", instance));
        Assert.Equal(ExitCode.Done, await process.RunAsync("campaign", "graph", instance));
        Assert.Equal(ExitCode.Done, await process.RunAsync("campaign", "run", "--dry-run", instance));
        Assert.DoesNotContain("Swarm.Formats", process.Loaded);

        string workflow = folder.WriteWorkflow("jobs: [{type: job, name: tool, id: a}]");
        Assert.Equal(ExitCode.Done, await process.RunAsync("campaign", "plan", workflow));
        Assert.Contains("Swarm.Formats", process.Loaded);
        Assert.DoesNotContain("Swarm.Lab", process.Loaded);
    }

    /// <summary>Loads Swarm's assemblies anew, as a new process would.</summary>
    private sealed class FreshProcess : AssemblyLoadContext
    {
        public IEnumerable<string?> Loaded => Assemblies.Select(assembly => assembly.GetName().Name);

        public Task<int> RunAsync(params string[] args)
        {
            Assembly tests = LoadFromAssemblyName(typeof(CliRunner).Assembly.GetName());
            Type type = tests.GetType(typeof(CliRunner).FullName!)!;
            object runner = Activator.CreateInstance(type, [Array.Empty<(string, string)>()])!;
            return (Task<int>)type.GetMethod(nameof(CliRunner.RunAsync))!.Invoke(runner, [args])!;
        }

        protected override Assembly? Load(AssemblyName assemblyName) =>
            assemblyName.Name!.StartsWith("swarm", StringComparison.OrdinalIgnoreCase)
                ? LoadFromAssemblyPath(Path.Combine(AppContext.BaseDirectory, assemblyName.Name + ".dll"))
                : null;
    }
}
