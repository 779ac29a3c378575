using Swarm.Agent.Execution.Isolation;
using Swarm.Plugins;
using Xunit;

namespace Swarm.UnitTests.Execution;

/// <summary>Which container runtime gets an image.</summary>
public sealed class ContainerChoiceTests : IDisposable
{
    private const string Sif = "#!/usr/bin/env run-singularity\n\0SIF_MAGIC\0";

    private readonly string _image = Path.GetTempFileName();

    public void Dispose() => File.Delete(_image);

    [Theory]
    [InlineData(true, "podman apptainer", "apptainer")]
    [InlineData(true, "podman singularity", "singularity")]
    [InlineData(false, "podman apptainer", "podman")]
    [InlineData(false, "apptainer", "apptainer")]
    public async Task An_image_goes_to_a_runtime_that_can_run_it(bool isSif, string installed, string expected)
    {
        await File.WriteAllTextAsync(_image, isSif ? Sif : "an archive");

        string chosen = await ContainerChoice.OfAsync(
            new Runtimes(installed.Split(' ')), new Dictionary<string, string>(), _image, CancellationToken.None);

        Assert.Equal(expected, chosen);
    }

    private sealed class Runtimes(string[] installed) : IProcessRunner
    {
        public ValueTask<ProcessResult> RunAsync(ProcessSpec process, CancellationToken cancellationToken) =>
            ValueTask.FromResult(new ProcessResult(
                installed.Contains(process.FileName) ? ProcessEnd.Exited : ProcessEnd.NotStarted, 0, "", ""));
    }
}
