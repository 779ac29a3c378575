namespace Swarm.Plugins;

/// <summary>The plugins that every agent has.</summary>
public static class BuiltInPlugins
{
    /// <summary>Creates one of each. A plugin that drives a tool is usable only where the tool is installed.</summary>
    public static IReadOnlyList<IActivityPlugin> All() =>
    [
        new Shell.ShellPlugin(),
        new Transfer.TransferPlugin(),
        new Noop.NoopPlugin(),
        new Map.MapPlugin(),
        new Expand.ExpandPlugin(),
        new Python.PythonPlugin(),
        new Dask.DaskPlugin(),
        new Parsl.ParslPlugin(),
        new Function.FunctionPlugin(),
        Engines.EnginePlugin.Snakemake(),
        Engines.EnginePlugin.CwlTool(),
        new Pegasus.PegasusPlugin(),
        new Batch.BatchPlugin(new Batch.Slurm.SlurmSystem()),
        new Batch.BatchPlugin(new Batch.Lsf.LsfSystem()),
        new Batch.BatchPlugin(new Batch.Pbs.PbsSystem()),
        new Batch.BatchPlugin(new Batch.Flux.FluxSystem()),
        new Batch.BatchPlugin(new Batch.HTCondor.HTCondorSystem()),
    ];
}
