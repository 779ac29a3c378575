using System.Diagnostics;
using System.Globalization;
using Swarm.Agent.Platform;
using Swarm.Formats.Pegasus.Definitions;
using Swarm.Formats.Pegasus.Planning;
using Swarm.Formats.Yaml;

namespace Swarm.Cli.Pegasus.Commands;

/// <summary><c>pegasus-graphviz</c>: draws an abstract workflow, which needs no catalog, input or variable.</summary>
internal static class GraphvizTool
{
    internal static Tool Tool =>
        new("graphviz", "WORKFLOW", "output,o= label,l= files,f nosimplify,s remove,r= width,W= height,H=", RunAsync);

    private static Task RunAsync(ToolArguments given, CommandContext context, CancellationToken cancellationToken)
    {
        string[] labels = given.Among("label", "label", "xform", "id", "xform-id", "label-xform", "label-id");
        Workflow workflow = Read(
            given.Operand ?? throw new FormatException("Name the workflow's file."), context, cancellationToken);
        WorkflowDiagram diagram = new(workflow, labels.LastOrDefault("label"), given.Has("files"));
        foreach (Job job in workflow.Jobs
            .Where(job => given.All("remove").Contains(WorkflowDiagram.TransformationOf(job))))
        {
            diagram.Remove(job.Id);
        }

        if (!given.Has("nosimplify"))
        {
            diagram.Reduce(cancellationToken);
        }

        string dot = diagram.ToDot(
            given.Has("width") || given.Has("height") ? $"{Inches(given, "width")},{Inches(given, "height")}" : null);
        if (given.Value("output") is not { } file)
        {
            return context.Terminal.Output.WriteAsync(dot, cancellationToken);
        }

        return Path.GetExtension(file) is "" or ".dot" or ".gv"
            ? File.WriteAllTextAsync(file, dot, cancellationToken) : DrawAsync(dot, file, context, cancellationToken);
    }

    private static string Inches(ToolArguments given, string name) =>
        (given.Value(name) ?? "1000") is var text && double.TryParse(text, CultureInfo.InvariantCulture, out _)
            ? text : throw new FormatException($"--{name} takes a number of inches.");

    private static Workflow Read(string file, CommandContext context, CancellationToken cancellationToken)
    {
        Diagnostics diagnostics = new();
        Workflow? workflow = new WorkflowReader(new SourceFile(Path.GetFullPath(file), "", diagnostics))
            .Read(new Variables(name => context.Variable(name) ?? name, diagnostics), cancellationToken);

        // The graph reports unknown ids and cycles.
        return workflow is null || new JobGraph(workflow, diagnostics).HasCycle || diagnostics.HasErrors
            ? throw diagnostics.ToException() : workflow;
    }

    private static async Task DrawAsync(
        string dot, string file, CommandContext context, CancellationToken cancellationToken)
    {
        string program = SetupCommand.FindOnPath("dot", context) ?? throw new HostConfigurationException(
            $"Drawing '{file}' needs the program dot. Install Graphviz, or write a .dot file.");
        ProcessStartInfo start = new(program, ["-T" + Path.GetExtension(file)[1..].ToLowerInvariant(), "-o" + file])
        {
            RedirectStandardInput = true,
        };
        using Process drawing = HostProgram.Start(start);
        using CancellationTokenRegistration stop = cancellationToken.Register(drawing.Kill);
        await drawing.StandardInput.WriteAsync(dot);
        drawing.StandardInput.Close();
        await drawing.WaitForExitAsync(cancellationToken);
        if (drawing.ExitCode != 0)
        {
            throw new IOException($"dot could not draw '{file}'. Check its folder and its extension.");
        }
    }
}
