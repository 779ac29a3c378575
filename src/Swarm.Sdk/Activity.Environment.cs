using Swarm.Sdk.Authoring;

namespace Swarm.Sdk;

public sealed partial class Activity
{
    /// <summary>
    /// Runs it in a conda environment, which each agent builds once. It replaces the environment of an earlier call.
    /// </summary>
    /// <remarks>
    /// An environment file may have <c>pip</c> and <c>variables</c> sections, but cannot refer to other files. A lock
    /// file must have packages for the agent's platform, and a file of conda-lock needs micromamba or mamba. Conda
    /// 26.7.3 fails on the channel <c>nodefaults</c>, which micromamba accepts.
    /// </remarks>
    /// <param name="packagesOrFile">
    /// Packages such as <c>"bioconda::samtools=1.19"</c>, or one environment file or lock file beside the campaign file
    /// (<c>.yaml</c>, <c>.yml</c>, <c>.lock</c> or <c>.txt</c>). Nothing, for no environment.
    /// </param>
    public Activity Conda(params string[] packagesOrFile)
    {
        EnvironmentDraft.SetConda(Unsent.Options, packagesOrFile);
        return this;
    }

    /// <summary>Loads environment modules for its programs. They replace the modules of an earlier call.</summary>
    /// <remarks>
    /// For a batch job, the modules are loaded on the agent's host. With conda, the conda environment comes first on
    /// <c>PATH</c>. A Bash script in a batch job or on a worker can also call <c>module</c> itself, outside sandboxes
    /// and containers. Swarm does not record those modules, so a new version does not prevent reuse.
    /// </remarks>
    /// <param name="names">Names such as <c>"samtools/1.19"</c>, in the order of loading. Nothing, for none.</param>
    public Activity Modules(params string[] names)
    {
        EnvironmentDraft.SetModules(Unsent.Options, names);
        return this;
    }

    /// <summary>Runs its programs in a container. The image replaces that of an earlier call.</summary>
    /// <param name="image">
    /// An image in a registry, as <c>docker://HOST/NAME:TAG</c>, or a reference to an image file, which becomes an
    /// input. Empty, for no container.
    /// </param>
    public Activity Container(string image)
    {
        EnvironmentDraft.Set(Unsent.Options, CommonOptions.Container, image);
        Unsent.ReadsImage = true;
        return this;
    }

    /// <summary>
    /// Gives its programs a secret from the agent's configuration, in an environment variable. The value is masked in
    /// their logs.
    /// </summary>
    /// <remarks>
    /// Files of <c>Stdout</c> and <c>Stderr</c> are not masked unless they are logs. Only the agent's account can open
    /// the working directory. The logs of a batch job with secrets appear only when the job ends. A changed value does
    /// not prevent reuse.
    /// </remarks>
    /// <param name="name">The secret's name.</param>
    /// <param name="variable">The variable; by default the name in upper case, with '_' for '-' and '.'.</param>
    public Activity Secret(string name, string? variable = null)
    {
        EnvironmentDraft.AddSecret(Unsent.Options, name, variable);
        return this;
    }
}
