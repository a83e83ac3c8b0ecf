#!/bin/bash
# Hunts one part in each task. Submit it from a shared folder with hunt-part.sh (docs/hunting.md).
#SBATCH --job-name=hunt
#SBATCH --array=0-99
#SBATCH --cpus-per-task=8
#SBATCH --time=01:00:00
#SBATCH --requeue
exec sh hunt-part.sh "$SLURM_ARRAY_TASK_ID"
